#include "sim/check/operator/replaced_checker.h"

#include "sim/base/claim.h"

namespace bramah::sim {

void ReplacedChecker::AfterStep(const LocalStep& step, const replica::ServerView& view, bool reached_restore) {
  is_replaced_ = is_replaced_ || reached_restore;
  step.Judged("operator.replaced");
  if (!is_replaced_) {
    if (view.standing == v1::STANDING_REPLACED) step.Report("operator.replaced", "stands aside, but has dialled no restore");
    return;
  }
  bool grants = view.role != replica::Role::kFollower;
  step.ForEachEffect([&grants](const Transmission& sent) { grants = grants || ClaimOf(sent.message).kind != Claim::kNone; },
                     [](const CoreEvent&) {});
  if (grants) step.Report("operator.replaced", "takes part in its cell, although it has dialled a restore of that");
}

}  // namespace bramah::sim
