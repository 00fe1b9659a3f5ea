// Plans to record, and a question to ask of a recording.
#ifndef BRAMAH_SIM_RECORD_TESTING_RECORDED_RUNS_H_
#define BRAMAH_SIM_RECORD_TESTING_RECORDED_RUNS_H_

#include <cstdint>

#include "sim/plan/plan.h"
#include "sim/record/record.h"

namespace bramah::sim {

inline v1::Plan ShortSwarmPlan(uint64_t seed) {
  PlanOptions options;
  options.duration = 15 * kSecond;
  return MakePlan(seed, options).value();
}

// Of exclusive beliefs in one permit of one lock.
inline int OverlappingBeliefs(const Recording& recording) {
  int overlaps = 0;
  for (const RecordedBelief& a : recording.beliefs) {
    for (const RecordedBelief& b : recording.beliefs) {
      const bool conflict = &a < &b && a.path == b.path && a.permit == b.permit && !a.shared && !b.shared;
      overlaps += conflict && a.from < b.to && b.from < a.to ? 1 : 0;
    }
  }
  return overlaps;
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_TESTING_RECORDED_RUNS_H_
