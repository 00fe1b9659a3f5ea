#include "sim/check/causes/spare_use_checker.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

void SpareUseChecker::Looks(Time at, std::vector<v1::Member> spares) {
  looked_at_ = at;
  spares_ = std::move(spares);
}

void SpareUseChecker::AfterStep(const ProcessStep& step) {
  if (step.at > due_) {
    due_ = kNever;
    step.Report("cause.feature", owed_);
  }
  const auto* const call = std::get_if<Call>(&step.input);
  if (call == nullptr) return;
  if (call->command->change().has_joins()) due_ = kNever;
  if (call->command->kind() == v1::GET_MEMBERS && std::exchange(looked_at_, kNever) == step.at) rounds_[call->call] = spares_;
}

void SpareUseChecker::Answered(Time at, CallId call, const v1::Outcome& outcome) {
  const auto round = rounds_.extract(call);
  if (round.empty()) return;
  const auto dead = std::find_if(outcome.members().begin(), outcome.members().end(),
                                 [this](const v1::MemberState& member) { return member.silent_ns() >= dead_for_; });
  if (dead == outcome.members().end()) return;
  const auto& members = outcome.configuration().members();
  for (const v1::Member& spare : round.mapped()) {
    const auto blocks = [&](const v1::Member& member) {
      const auto lives = [&](const v1::MemberState& state) { return state.id() == member.id() && state.silent_ns() < dead_for_; };
      const bool has_endpoint = member.endpoint() == spare.endpoint() && std::ranges::any_of(outcome.members(), lives);
      return member.seat() != v1::SEAT_VOTER || member.id() >= spare.id() || has_endpoint;
    };
    if (spare.id() <= outcome.configuration().latest_member() || std::any_of(members.begin(), members.end(), blocks)) continue;
    reporter_->Judged("cause.feature");
    due_ = at;
    owed_ = absl::StrCat("does not replace the dead member r", dead->id(), ", although the spare r", spare.id(), " is listed");
  }
}

}  // namespace bramah::sim
