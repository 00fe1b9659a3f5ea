// Puts a user's service at the clients of simulated runs.
#ifndef BRAMAH_LAB_SERVICE_USE_SERVICE_H_
#define BRAMAH_LAB_SERVICE_USE_SERVICE_H_

#include "bramah/simulation.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::lab {

// `service` must outlive all runs with `run`. Sets BRAMAH_ENDPOINTS of this process.
void UseService(const SimulatedService& service, sim::PlanOptions& plans, sim::RunOptions& run);

// Returns what is wrong with the fields of `service`, and the remedy; or "" if nothing is.
std::string ProblemOfService(const SimulatedService& service);

// Returns how many runs of services have begun on this thread.
uint64_t RunsOfServices();

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_SERVICE_USE_SERVICE_H_
