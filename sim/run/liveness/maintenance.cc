#include "sim/run/liveness/maintenance.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/cell/cell.h"
#include "sim/base/releases.h"
#include "sim/plan/plan.h"
#include "sim/plan/regions.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

constexpr int kGrowsBelow = 7;  // members

v1::Command ChangeOf(uint32_t joins, const std::string& endpoint, uint32_t leaves) {
  v1::Command order;
  order.set_kind(v1::CHANGE_MEMBERS);
  order.mutable_change()->set_leaves(leaves);
  if (joins == 0) return order;
  order.mutable_change()->mutable_joins()->set_id(joins);
  order.mutable_change()->mutable_joins()->set_endpoint(endpoint);
  return order;
}

}  // namespace

std::optional<v1::Command> Maintenance::Next() {
  const replica::ServerView& master = *MasterOf(world_);
  const auto& members = master.configuration->members();
  if (std::optional<v1::Command> repair = Repair(master)) return repair;
  if (stage_ == Stage::kRepair) {
    stage_ = Stage::kGrow;
    const uint32_t spare = members.size() < kGrowsBelow ? FindSpare(*master.configuration) : 0;
    if (spare != 0) return ChangeOf(spare, world_.EndpointAt(spare - 1), 0);
  }
  if (members.size() < 2 || stage_ >= Stage::kShrink) return std::nullopt;
  if (stage_ == Stage::kTransfer) {
    stage_ = Stage::kShrink;
    return ChangeOf(0, "", master.leader.value());
  }
  stage_ = Stage::kTransfer;
  v1::Command order;
  order.set_kind(v1::HAND_OVER);
  const int last = members.size() - 1;
  order.set_successor(members.Get(members.Get(last).id() == master.leader.value() ? 0 : last).id());
  return order;
}

std::optional<v1::Command> Maintenance::Repair(const replica::ServerView& master) {
  // The cell accepts no other change while it waits for a learner.
  for (const v1::Member& member : master.configuration->members()) {
    if (member.seat() == v1::SEAT_LEARNER && world_.GoneForGood(member.id() - 1)) return ChangeOf(0, "", member.id());
  }
  for (const v1::Member& member : master.configuration->members()) {
    const ProcessId process = member.id() - 1;
    if (world_.GoneForGood(process) || world_.HasLostDisk(process)) {
      const uint32_t spare = master.configuration->members_size() < kGrowsBelow ? FindSpare(*master.configuration) : 0;
      v1::Command order = ChangeOf(spare, member.endpoint(), member.id());
      world_.Restart(process, kNever);
      if (spare != 0 && world_.EndpointAt(spare - 1) != member.endpoint()) {
        world_.Restart(spare - 1, 0);
        world_.SetEndpoint(spare - 1, member.endpoint());
      }
      return order;
    }
    if (member.endpoint() == world_.EndpointAt(process)) continue;
    v1::Command order = ChangeOf(0, "", 0);
    order.mutable_change()->mutable_moves()->set_id(member.id());
    order.mutable_change()->mutable_moves()->set_endpoint(world_.EndpointAt(process));
    return order;
  }
  return std::nullopt;
}

uint32_t Maintenance::FindSpare(const v1::Configuration& members) const {
  uint32_t latest = members.latest_member();
  for (const v1::Member& member : members.members()) latest = std::max(latest, member.id());
  for (uint32_t id = latest + 1; id <= world_.replicas(); ++id) {
    const replica::ServerView* const view = ServerAt(world_, id - 1);
    if (view == nullptr || world_.EndpointAt(id - 1).empty()) continue;  // Another spare may have taken its endpoint.
    if (view->ready && !view->log->last() && !world_.HasLostDisk(id - 1)) return id;
  }
  return 0;
}

std::optional<Obstacle> Maintenance::Happened(Time at, absl::Span<const CoreEvent> events) {
  for (const CoreEvent& event : events) {
    if (event.kind == CoreEvent::kTransferred) {
      transferred_at_ = at;
      transferred_in_ = event.term;
    }
    if (event.kind != CoreEvent::kBecameLeader) continue;
    const Time transferred_at = std::exchange(transferred_at_, kNever);
    if (std::exchange(awaits_election_, false)) continue;
    if (transferred_at == kNever) return Obstacle{kMaintenance, "the master has changed without a transfer"};
    // The invitation, the request for a vote and the vote may each cross regions.
    const Duration allowed = ElectionMinOf(plan_) + 3 * LongestLinkDelay(plan_);
    if (event.term == transferred_in_.Next() && at - transferred_at < allowed) continue;
    return Obstacle{kMaintenance, absl::StrCat("a transfer took ", (at - transferred_at) / kMillisecond, " ms and ",
                                               event.term - transferred_in_, " terms, no faster than an election")};
  }
  return std::nullopt;
}

std::optional<Obstacle> Maintenance::FindSwitchedOff() const {
  const replica::ServerView& master = *MasterOf(world_);
  if ((kSimulatedFeatures & ~master.cell->features()) != 0)
    return Obstacle{kMaintenance, "the cell lacks a feature that all members know"};
  if (master.transferring) return Obstacle{kMaintenance, "the master is still transferring leadership"};
  if (!master.lets_cache) return Obstacle{kMaintenance, "the master grants no cache leases"};
  for (const v1::Member& member : master.configuration->members()) {
    if (member.disk_high() == 0 && member.disk_low() == 0)
      return Obstacle{kMaintenance, absl::StrCat("the disk of r", member.id(), " is not recorded")};
  }
  return std::nullopt;
}

}  // namespace bramah::sim
