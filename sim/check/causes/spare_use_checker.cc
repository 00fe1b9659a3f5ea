#include "sim/check/causes/spare_use_checker.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

void SpareUseChecker::RoundBegins(Time at, std::vector<v1::Member> spares) {
  round_began_ = at;
  spares_ = std::move(spares);
}

void SpareUseChecker::AfterStep(const ProcessStep& step) {
  if (step.at > due_) {
    due_ = kNever;
    step.Report("cause.feature/spare_use", overdue_message_);
  }
  const auto* const call = std::get_if<Call>(&step.input);
  if (call == nullptr) return;
  if (call->command->change().has_joins()) due_ = kNever;
  if (call->command->kind() == v1::GET_MEMBERS) {
    if (round_began_ == step.at) rounds_[call->call] = spares_;
    round_began_ = kNever;
  }
}

void SpareUseChecker::Answered(Time at, CallId call, const v1::Outcome& outcome) {
  const auto round = rounds_.extract(call);
  if (round.empty()) return;
  const auto dead = std::find_if(outcome.members().begin(), outcome.members().end(),
                                 [this](const v1::MemberState& member) { return IsDead(member); });
  if (dead == outcome.members().end()) return;
  for (const v1::Member& spare : round.mapped()) {
    if (!IsUsable(spare, outcome)) continue;
    reporter_->Judged("cause.feature");
    due_ = at;
    overdue_message_ =
        absl::StrCat("does not replace the dead member r", dead->id(), ", although the spare r", spare.id(), " is listed");
  }
}

bool SpareUseChecker::IsUsable(const v1::Member& spare, const v1::Outcome& outcome) const {
  if (spare.id() <= outcome.configuration().latest_member()) return false;
  for (const v1::Member& member : outcome.configuration().members()) {
    if (member.seat() != v1::SEAT_VOTER || member.id() >= spare.id()) return false;
    const auto shows_member_alive = [&](const v1::MemberState& state) { return state.id() == member.id() && !IsDead(state); };
    if (member.endpoint() == spare.endpoint() && std::ranges::any_of(outcome.members(), shows_member_alive)) return false;
  }
  return true;
}

}  // namespace bramah::sim
