// What a shard of a campaign does beside running its seeds: it shows that a failure would be noticed, and explains those it
// found.
#ifndef BRAMAH_LAB_COMMANDS_CAMPAIGN_CHECKS_H_
#define BRAMAH_LAB_COMMANDS_CAMPAIGN_CHECKS_H_

#include <functional>
#include <optional>
#include <string>

#include "lab/campaign/campaign_files.h"
#include "lab/commands/sim_common.h"

namespace bramah::lab {

// A hash of this program's executable; "unknown" if that cannot be read.
std::string BuildId();

// Runs a built-in plan that has to fail, in the way of a seed. Exit 70 if no violation is reported.
std::optional<Failure> RunCanary();

// Writes a shrunk plan and its page for the shortest seed of each of the ten largest groups of `tally`, into the directory of
// `shard`. Skips what is there, and stops after an interrupt.
std::optional<Failure> ExplainFailures(const Tally& tally, const ResultFile& shard, const SimArgs& args,
                                       const std::function<absl::StatusOr<v1::Plan>(uint64_t seed)>& plan_of);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_CAMPAIGN_CHECKS_H_
