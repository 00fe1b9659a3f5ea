// A recording as the page reads it; bramah/internal/pages/web/types.d.ts describes the fields. Times become microseconds.
#ifndef BRAMAH_SIM_RECORD_RECORDING_JSON_H_
#define BRAMAH_SIM_RECORD_RECORDING_JSON_H_

#include <cstddef>

#include "nlohmann/json.hpp"
#include "sim/record/recording.h"

namespace bramah::sim {

// Of the spans and of the log samples it takes the `items_max` nearest to the cursor, of the timeline a quarter as many, and of
// the steps eight times as many. "left_out" has a sentence for each list that lost something.
nlohmann::ordered_json RecordingJson(const Recording& recording, size_t items_max);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_RECORDING_JSON_H_
