// What the knobs election_quorum and commit_quorum mean for the rest of a plan.
#ifndef BRAMAH_SIM_PLAN_QUORUMS_H_
#define BRAMAH_SIM_PLAN_QUORUMS_H_

#include <algorithm>
#include <cstdint>

#include "sim/plan/plan.h"

namespace bramah::sim {

// Whether either quorum is set, even if to the size of a majority. The members then never change.
inline bool SetsQuorums(const v1::Plan& plan) { return plan.knobs().election_quorum() != 0 || plan.knobs().commit_quorum() != 0; }
inline bool SetsQuorums(const PlanOptions& options) { return options.election_quorum != 0 || options.commit_quorum != 0; }

// The number of founders of generated plans with quorums, unless the user has fixed it. The same sizes are safe in one cell and
// unsafe in another, so the seed does not choose.
inline constexpr uint32_t kFoundersWithQuorums = 5;

// How many of `voters` a cell can lose, and still elect and commit. It is at most a minority. A quorum of 0 is a majority.
inline uint32_t SpareVoters(uint32_t voters, uint32_t election_quorum, uint32_t commit_quorum) {
  return voters - std::min(voters, std::max({voters / 2 + 1, election_quorum, commit_quorum}));
}
inline uint32_t SpareFoundersOf(const v1::Plan& plan) {
  return SpareVoters(FoundersOf(plan), plan.knobs().election_quorum(), plan.knobs().commit_quorum());
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_QUORUMS_H_
