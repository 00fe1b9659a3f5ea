// The kinds of faults and operations in words, for timelines, pages and `bramah sim list`.
#ifndef BRAMAH_SIM_PLAN_MEANINGS_H_
#define BRAMAH_SIM_PLAN_MEANINGS_H_

#include <string_view>

#include "sim/plan/plan.pb.h"

namespace bramah::sim {

struct FaultMeaning {
  std::string_view label;   // two or three words, for a picture
  std::string_view effect;  // a clause about the process or link that is struck
  bool lasts = false;       // it is in force for `for_ns`; other faults happen at one instant
};

// Empty for a kind that does not exist.
FaultMeaning MeaningOf(v1::Fault::Kind kind);
std::string_view MeaningOf(v1::Operation::Kind kind);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_MEANINGS_H_
