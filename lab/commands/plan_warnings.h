// Warnings about plans that are valid, but hardly what their authors meant.
#ifndef BRAMAH_LAB_COMMANDS_PLAN_WARNINGS_H_
#define BRAMAH_LAB_COMMANDS_PLAN_WARNINGS_H_

#include <string>

#include "lab/commands/sim_common.h"
#include "sim/plan/plan.pb.h"
#include "ui/terminal/context.h"

namespace bramah::lab {

// Gives all warnings for `plan`, which was read from `path` and has no overrides yet.
void WarnOfLikelyMistakes(const Context& context, const SimArgs& args, const std::string& path, const v1::Plan& plan);

// Warns of a process that the regions of `plan` seem to have forgotten, and of unsafe quorums. `subject` names the plan. What
// also holds for `warned`, the plan before its overrides, is not repeated.
void WarnOfRegionsAndQuorums(const Context& context, const std::string& subject, const v1::Plan& plan, const v1::Plan& warned);

// Warns of a `ratio` from sim::BrokenRatios.
void WarnOfRatio(const Context& context, const std::string& ratio);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_PLAN_WARNINGS_H_
