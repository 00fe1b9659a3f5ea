// Random calls by path. The library keeps them in order, so a sequential model of the tree predicts their results.
#ifndef BRAMAH_CLI_SIM_PROGRAMS_PIPELINE_H_
#define BRAMAH_CLI_SIM_PROGRAMS_PIPELINE_H_

#include <cstdint>
#include <string>

#include "bramah/client.h"
#include "bramah/internal/simulation/simulated_client.h"
#include "cli/sim/programs/burst.h"

namespace bramah::programs {

// Adds the calls that `seed` draws to `burst`. They stay below `top`, which nobody else uses. `session` outlives `burst`.
void StartPipeline(Burst& burst, Session& session, const SimulatedClient& core, const std::string& top, uint64_t seed);

}  // namespace bramah::programs

#endif  // BRAMAH_CLI_SIM_PROGRAMS_PIPELINE_H_
