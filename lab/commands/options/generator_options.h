// Most overrides change a plan after it is generated. The generator itself has to know a few, because the faults and operations
// that it may draw depend on them.
#ifndef BRAMAH_LAB_COMMANDS_OPTIONS_GENERATOR_OPTIONS_H_
#define BRAMAH_LAB_COMMANDS_OPTIONS_GENERATOR_OPTIONS_H_

#include <vector>

#include "absl/status/status.h"
#include "sim/plan/overrides.h"
#include "sim/plan/plan.h"

namespace bramah::lab {

// The most founders and clients that a user can choose for a generated plan.
inline constexpr int kGeneratedFoundersMax = 15;
inline constexpr int kGeneratedClientsMax = 1000;

// Moves the overrides of `replicas`, `clients` and `duration` into `options`, where they act as the flags of those names do.
// Errors: a value that such a flag refuses, with its range.
absl::Status MoveSizesToOptions(std::vector<sim::Override>& overrides, sim::PlanOptions& options);

// Copies the overrides of `election_quorum` and `commit_quorum` into `options`.
void CopyQuorumsToOptions(const std::vector<sim::Override>& overrides, sim::PlanOptions& options);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_OPTIONS_GENERATOR_OPTIONS_H_
