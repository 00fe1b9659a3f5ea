// In place of verb_sim.cc: a program without the simulator.
#include "bramah/internal/simulation/sim_common.h"
#include "cli/sim/programs/programs.h"

void bramah::programs::UsePrograms(sim::PlanOptions&, sim::RunOptions&) {}

namespace bramah::cli {

void AddSimulatorVerbs(CLI::App&, Context&, const SimArgs&) {}
void AddSimExploreVerb(CLI::App& /*sim*/, Context& /*context*/) {}

}  // namespace bramah::cli
