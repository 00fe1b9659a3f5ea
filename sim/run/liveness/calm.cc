#include "sim/run/liveness/calm.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/plan/quorums.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/nodes.h"
#include "sim/run/quorums.h"

namespace bramah::sim {
namespace {

std::optional<Obstacle> FindLeaderObstacle(const World& world) {
  const replica::ServerView* newest = nullptr;  // which knows best who the members are
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || !view->ready || world.HasLostDisk(id)) continue;
    if (view->role == replica::Role::kLeader) return std::nullopt;
    if (newest == nullptr || view->commit > newest->commit) newest = view;
  }
  const auto is_ready = [&](ReplicaId id) {
    const replica::ServerView* const view = ServerAt(world, id.value() - 1);
    return view != nullptr && view->ready && !world.HasLostDisk(id.value() - 1);
  };
  if (newest == nullptr || !QuorumsOf(world.plan()).AreBothMet(newest->configuration, world.replicas(), is_ready))
    return Obstacle{kProgress, absl::StrCat("no replica serves as master: a ", SetsQuorums(world.plan()) ? "quorum" : "majority",
                                            " is lost")};
  return Obstacle{kStable, "there is no leader"};
}

}  // namespace

Calm::Calm(const v1::Plan& plan, Time from, Time until)
    : plan_(plan), settled_(from + SettlingTime(plan)), until_(until), due_(settled_ < until ? settled_ : kNever) {}

std::optional<Obstacle> Calm::Happened(Time at, absl::Span<const CoreEvent> events) {
  if (at >= until_) return std::nullopt;
  for (const CoreEvent& event : events) {
    if (event.kind == CoreEvent::kTransferred) {  // an operator asked for it, or the master has left the cell
      ++asked_for_;
      AwaitLeaderUntil(at + 2 * TimingOf(plan_).election_min);
    }
    if (event.kind != CoreEvent::kBecameCandidate || (asked_for_ > 0 && asked_for_-- > 0)) continue;
    if (at > settled_) return Obstacle{kStable, absl::StrCat("an election in term ", event.term.value(), " without a fault")};
    if (++elections_ > kElectionsMax) return Obstacle{kStable, absl::StrCat(elections_, " elections without a fault")};
    AwaitLeaderUntil(at + 9 * TimingOf(plan_).election_min);  // after a split vote: the longest timeout, and a pre-vote
  }
  return std::nullopt;
}

void Calm::AwaitLeaderUntil(Time at) {
  if (due_ != settled_) return;
  settled_ = std::max(settled_, at);
  due_ = settled_ < until_ ? settled_ : kNever;
}

std::optional<Obstacle> Calm::Look(const World& world) {
  due_ = kNever;
  return FindLeaderObstacle(world);
}

}  // namespace bramah::sim
