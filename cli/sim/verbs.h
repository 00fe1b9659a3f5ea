// `sim`: the simulator. Most subcommands are in bramah/internal/simulation, because the simulation of a user's service has them
// too.
#ifndef BRAMAH_CLI_SIM_VERBS_H_
#define BRAMAH_CLI_SIM_VERBS_H_

#include "bramah/internal/command_line/context.h"
#include "bramah/internal/simulation/sim_common.h"
#include "cli/sim/explore/verb_explore.h"
#include "cli/sim/programs/programs.h"

namespace bramah::cli {

// Adds the subcommand to `app`, which `context` must outlive.
inline void AddSimVerbs(CLI::App& app, Context& context) {
  SimArgs args;
  programs::UsePrograms(args.options, args.run);
  CLI::App& sim = *app.add_subcommand("sim", "Run the simulator (exit 0: ok, 1: violation, 2: inconclusive)");
  AddSimulatorVerbs(sim, context, args);
  AddSimExploreVerb(sim, context);
}

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SIM_VERBS_H_
