// The quorums by which a run is judged.
#ifndef BRAMAH_SIM_RUN_QUORUMS_H_
#define BRAMAH_SIM_RUN_QUORUMS_H_

#include "sim/base/decision.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// The sizes come from the plan and not from the replicas' settings, so a replica that uses other sizes is caught.
inline Quorums QuorumsOf(const v1::Plan& plan) {
  return {.election = plan.knobs().election_quorum(), .commit = plan.knobs().commit_quorum()};
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_QUORUMS_H_
