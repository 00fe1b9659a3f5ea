// How much each checker has judged. A case is one thing that it compares with its rule, such as a vote, a grant or a response.
#ifndef BRAMAH_SIM_CHECK_CASES_H_
#define BRAMAH_SIM_CHECK_CASES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "sim/check/checker_ids.h"

namespace bramah::sim {

// The arrays are in the order of kCheckers.
struct Cases {
  using Counts = std::array<uint64_t, kCheckerCount>;
  using Reasons = std::map<std::string, uint64_t, std::less<>>;

  // Counts cases of `checker` that were not judged for `reason`.
  void Skip(size_t checker, std::string_view reason, uint64_t count);
  void Add(const Cases& other);

  Counts judged{};
  Counts not_judged{};  // an upper bound: includes all cases while an excuse covers any clause of the checker, for any subject
  std::map<size_t, Reasons> reasons;  // By checker, they add up to `not_judged`. Results of earlier releases have none.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CASES_H_
