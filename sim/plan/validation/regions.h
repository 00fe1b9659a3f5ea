// What the regions of a plan must satisfy, and the links and faults that name them.
#ifndef BRAMAH_SIM_PLAN_VALIDATION_REGIONS_H_
#define BRAMAH_SIM_PLAN_VALIDATION_REGIONS_H_

#include "sim/plan/validation/complaints.h"

namespace bramah::sim {

// Adds to `bad` what is wrong with them. If nothing is, the plan can be given to ResolveRegions. REQUIRES: the numbers of
// replicas and clients are valid.
void CheckRegions(const v1::Plan& plan, Complaints& bad);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_VALIDATION_REGIONS_H_
