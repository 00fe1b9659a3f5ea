// What the workloads of a plan must satisfy.
#ifndef BRAMAH_SIM_PLAN_VALIDATION_WORKLOADS_H_
#define BRAMAH_SIM_PLAN_VALIDATION_WORKLOADS_H_

#include "sim/plan/validation/complaints.h"

namespace bramah::sim {

// Adds the first fault of a workload to `bad`. REQUIRES: the rest of the plan is valid.
void CheckWorkloads(const v1::Plan& plan, Complaints& bad);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_VALIDATION_WORKLOADS_H_
