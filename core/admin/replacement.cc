#include "core/admin/replacement.h"

#include <algorithm>
#include <string_view>

#include "core/api/host.h"

namespace bramah::admin {
namespace {

bool IsWildcardEndpoint(std::string_view endpoint) {
  return KindOfHost(endpoint.substr(0, endpoint.rfind(':'))) == HostKind::kWildcard;
}

// Ids only rise, so the lowest one leaves the other spares usable.
const Listed* ChooseSpare(const v1::Configuration& members, uint32_t dead, const std::vector<Listed>& list) {
  uint32_t latest = members.latest_member();
  for (const v1::Member& member : members.members()) latest = std::max(latest, member.id());
  const Listed* chosen = nullptr;
  for (const Listed& listed : list) {
    const v1::StatusReply& status = listed.status;
    const auto has_endpoint = [&](const v1::Member& member) {
      return member.endpoint() == listed.endpoint && member.id() != dead;
    };
    const bool waits = status.standing() == v1::STANDING_JOINING && status.cell_id() == 0 && status.member() > latest;
    if (!waits || IsWildcardEndpoint(listed.endpoint)) continue;
    if (std::any_of(members.members().begin(), members.members().end(), has_endpoint)) continue;
    if (chosen == nullptr || status.member() < chosen->status.member()) chosen = &listed;
  }
  return chosen;
}

}  // namespace

bool HasSpare(const v1::Outcome& cell, const std::vector<Listed>& list) {
  return ChooseSpare(cell.configuration(), 0, list) != nullptr;
}

Replacement PlanReplacement(const v1::Outcome& cell, const std::vector<Listed>& list, int64_t dead_ns) {
  using Verdict = Replacement::Verdict;
  const v1::Configuration& members = cell.configuration();
  const auto is_dead = [&](const v1::Member& member) {
    return std::any_of(cell.members().begin(), cell.members().end(),
                       [&](const v1::MemberState& state) { return state.id() == member.id() && state.silent_ns() >= dead_ns; });
  };
  const auto changes = [](const v1::Member& member) { return member.seat() != v1::SEAT_VOTER; };
  const auto changing = std::find_if(members.members().begin(), members.members().end(), changes);
  const bool withdraws = changing != members.members().end();
  // A spare at the endpoint of one dead member cannot replace another one.
  const auto has_spare = [&](const v1::Member& member) {
    return is_dead(member) && ChooseSpare(members, member.id(), list) != nullptr;
  };
  auto dead = withdraws ? changing : std::find_if(members.members().begin(), members.members().end(), has_spare);
  if (dead == members.members().end()) dead = std::find_if(members.members().begin(), members.members().end(), is_dead);
  if (dead == members.members().end()) return {};
  if (withdraws) {
    // A learner that was added a moment ago has not answered the master either, but it answers at its address.
    const auto answers = [&dead](const Listed& listed) { return listed.status.member() == dead->id(); };
    const bool stuck = dead->seat() == v1::SEAT_LEARNER && dead->replaces() != 0 && is_dead(*dead);
    const auto was_tried = [&](const v1::MemberState& state) { return state.id() == dead->id() && state.tried_ns() >= dead_ns; };
    if (!stuck || (std::any_of(list.begin(), list.end(), answers) && std::ranges::none_of(cell.members(), was_tried)))
      return {Verdict::kChanging, 0, {}};
  }
  if (list.empty()) return {Verdict::kNoList, dead->id(), {}};
  v1::MemberChange change;
  change.set_leaves(dead->id());
  change.set_silent_ns(dead_ns);
  if (withdraws) return {Verdict::kWithdraw, dead->id(), change};
  const Listed* const spare = ChooseSpare(members, dead->id(), list);
  if (spare == nullptr) return {Verdict::kNoSpare, dead->id(), {}};
  change.mutable_joins()->set_id(spare->status.member());
  change.mutable_joins()->set_endpoint(spare->endpoint);
  return {Verdict::kReplace, dead->id(), change};
}

}  // namespace bramah::admin
