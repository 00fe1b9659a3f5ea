// In place of lab: a program without the simulator.
#include "lab/commands/sim_common.h"
#include "lab/programs/programs.h"

void bramah::programs::UsePrograms(sim::PlanOptions&, sim::RunOptions&) {}

namespace bramah::lab {

void AddSimulatorVerbs(CLI::App&, Context&, const SimArgs&) {}
void AddSimExploreVerb(CLI::App& /*sim*/, Context& /*context*/) {}

}  // namespace bramah::lab
