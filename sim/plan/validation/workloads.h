// What the workloads and loops of a plan must satisfy, and the period in which their figures are measured.
#ifndef BRAMAH_SIM_PLAN_VALIDATION_WORKLOADS_H_
#define BRAMAH_SIM_PLAN_VALIDATION_WORKLOADS_H_

#include "sim/plan/validation/complaints.h"

namespace bramah::sim {

// Adds to `bad` what is wrong with those. REQUIRES: the rest of the plan is valid.
void CheckWorkloads(const v1::Plan& plan, Complaints& bad);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_VALIDATION_WORKLOADS_H_
