// `sim`: the simulator. Its subcommands are in lab/commands, because the simulation of a user's service has most of them too.
#include "cli/verbs.h"
#include "lab/commands/explore/verb_explore.h"
#include "lab/commands/sim_common.h"
#include "lab/programs/programs.h"

namespace bramah::cli {

void AddSimVerbs(CLI::App& app, Context& context) {
  lab::SimArgs args;
  programs::UsePrograms(args.options, args.run);
  CLI::App& sim = *app.add_subcommand("sim", "Run the simulator (exit 0: ok, 1: violation, 2: inconclusive)");
  lab::AddSimulatorVerbs(sim, context, args);
  lab::AddSimExploreVerb(sim, context);
}

}  // namespace bramah::cli
