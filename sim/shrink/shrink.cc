#include "sim/shrink/shrink.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/check/cause.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"
#include "sim/shrink/shrinker.h"

namespace bramah::sim {

ShrinkResult Shrink(const v1::Plan& plan, const std::string& checker, const ShrinkOptions& options) {
  const RunResult whole = RunPlan(plan, options.run);
  const std::string cause(whole.violations.empty() ? "" : CauseOf(whole.violations.front()));
  const auto run = [&](const v1::Plan& candidate) -> std::optional<Failure> {
    const RunResult result = RunPlan(candidate, options.run);
    if (result.verdict != Verdict::kViolation || result.violations.empty()) return std::nullopt;
    const Violation& violation = result.violations.front();
    // "No master" has many causes, so replicas must not begin to refuse their directories for other reasons.
    if (CauseOf(violation) != cause || (result.halts & ~whole.halts) != 0) return std::nullopt;
    return Failure{violation.checker, violation.at};
  };
  v1::Plan start = Expand(plan);
  // A part of the plan need not meet the expectations of the whole.
  if (checker != "plan.expectation") start.clear_expect();
  ShrinkResult result = Shrinker(run, checker, options).Shrink(start);
  const RunResult last = RunPlan(result.plan, options.run);
  result.plan.set_expect_checker(checker);
  result.plan.set_trace_hash(absl::StrCat(absl::Hex(last.trace_hash, absl::kZeroPad16)));
  if (!last.violations.empty()) result.plan.set_comment(last.violations.front().message);
  return result;
}

}  // namespace bramah::sim
