// Puts a user's service at the clients of simulated runs.
#ifndef BRAMAH_LAB_SERVICE_USE_SERVICE_H_
#define BRAMAH_LAB_SERVICE_USE_SERVICE_H_

#include "bramah/simulation.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::lab {

// `service` must outlive all runs with `run`. Sets BRAMAH_ENDPOINTS of this process.
void UseService(const SimulatedService& service, sim::PlanOptions& plans, sim::RunOptions& run);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_SERVICE_USE_SERVICE_H_
