// The period of simulated time that the figures of a comparison cover. It differs between runs: measuring begins when the cell
// first serves, and a violation ends it.
#ifndef BRAMAH_LAB_COMPARE_PERIOD_H_
#define BRAMAH_LAB_COMPARE_PERIOD_H_

#include <nlohmann/json.hpp>

#include "lab/compare/statistics.h"

namespace bramah::lab {

// Returns the period of the runs `samples`: the least and the greatest time at which measuring began and ended, in nanoseconds,
// and a `text` that says so. REQUIRES: each sample has the counts "measured_since_ns" and "measured_until_ns".
nlohmann::ordered_json PeriodJson(const Samples& samples);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_PERIOD_H_
