#include "sim/plan/validation/quorums.h"

#include <cstdint>

#include "sim/plan/plan.h"

namespace bramah::sim {

void CheckQuorums(const v1::Plan& plan, Complaints& bad) {
  const uint32_t voters = FoundersOf(plan);
  const auto check_size = [&](uint32_t size, const char* field) {
    bad.Need(size <= voters, field, size, " is not in 1..", voters, ", the number of voters");
  };
  check_size(plan.knobs().election_quorum(), "knobs.election_quorum");
  check_size(plan.knobs().commit_quorum(), "knobs.commit_quorum");
}

}  // namespace bramah::sim
