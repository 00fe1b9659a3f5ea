// What a plan with the knobs election_quorum and commit_quorum must satisfy.
#ifndef BRAMAH_SIM_PLAN_VALIDATION_QUORUMS_H_
#define BRAMAH_SIM_PLAN_VALIDATION_QUORUMS_H_

#include "sim/plan/validation/complaints.h"

namespace bramah::sim {

// Adds to `bad` why the plan cannot have its quorums. REQUIRES: the rest of the plan is valid.
void CheckQuorums(const v1::Plan& plan, Complaints& bad);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_VALIDATION_QUORUMS_H_
