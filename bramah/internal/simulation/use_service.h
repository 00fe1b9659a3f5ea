// Puts a user's service at the clients of simulated runs.
#ifndef BRAMAH_BRAMAH_INTERNAL_SIMULATION_USE_SERVICE_H_
#define BRAMAH_BRAMAH_INTERNAL_SIMULATION_USE_SERVICE_H_

#include "bramah/simulation.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::cli {

// `service` must outlive all runs with `run`. Sets BRAMAH_ENDPOINTS of this process.
void UseService(const SimulatedService& service, sim::PlanOptions& plans, sim::RunOptions& run);

}  // namespace bramah::cli

#endif  // BRAMAH_BRAMAH_INTERNAL_SIMULATION_USE_SERVICE_H_
