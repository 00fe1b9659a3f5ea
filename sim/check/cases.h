// How much each checker has judged. A case is one thing that it compares with its rule, such as a vote, a grant or a response.
#ifndef BRAMAH_SIM_CHECK_CASES_H_
#define BRAMAH_SIM_CHECK_CASES_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "sim/check/checker_ids.h"

namespace bramah::sim {

// Both arrays are in the order of kCheckers.
struct Cases {
  using Counts = std::array<uint64_t, kCheckerCount>;

  void Add(const Cases& other) {
    for (size_t i = 0; i < kCheckerCount; ++i) {
      judged[i] += other.judged[i];
      not_judged[i] += other.not_judged[i];
    }
  }

  Counts judged{};
  Counts not_judged{};  // an upper bound: includes all cases while an excuse covers any clause of the checker, for any subject
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CASES_H_
