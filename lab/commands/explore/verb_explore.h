// `sim explore`: the exhaustive search of Raft, and the replay of its steps (docs/explore.md).
#ifndef BRAMAH_LAB_COMMANDS_EXPLORE_VERB_EXPLORE_H_
#define BRAMAH_LAB_COMMANDS_EXPLORE_VERB_EXPLORE_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::lab {

// Adds the subcommand to `sim`, which `context` must outlive.
void AddSimExploreVerb(CLI::App& sim, Context& context);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_EXPLORE_VERB_EXPLORE_H_
