// Shrinks a failing plan with each run in a child process. A run that crashes, exits or hangs is then a failure that can be
// shrunk like any other, and does not end the shrinker.
#ifndef BRAMAH_LAB_COMMANDS_SHRINK_IN_WORKERS_H_
#define BRAMAH_LAB_COMMANDS_SHRINK_IN_WORKERS_H_

#include <optional>

#include "sim/shrink/shrink.h"

namespace bramah::lab {

// Shrinks the first failure of `plan`, and shows progress on standard error. Returns nothing if the plan does not fail. What the
// runs print is discarded. A process with several threads cannot fork safely, so it does the runs itself.
//
// A run hangs if one event of the world takes `hang_after` of wall-clock time. If `plan` hangs, its candidates get a shorter
// limit, and only the result is confirmed with `hang_after`.
std::optional<sim::ShrinkResult> ShrinkInWorkers(const v1::Plan& plan, sim::ShrinkOptions options, Duration hang_after);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_SHRINK_IN_WORKERS_H_
