// `sim explore`: the exhaustive search of Raft, and the replay of its steps (docs/explore.md).
#ifndef BRAMAH_CLI_SIM_EXPLORE_VERB_EXPLORE_H_
#define BRAMAH_CLI_SIM_EXPLORE_VERB_EXPLORE_H_

#include "bramah/internal/command_line/context.h"

namespace bramah::cli {

// Adds the subcommand to `sim`, which `context` must outlive.
void AddSimExploreVerb(CLI::App& sim, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SIM_EXPLORE_VERB_EXPLORE_H_
