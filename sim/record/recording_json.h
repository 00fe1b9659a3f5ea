// A recording as the page reads it; ui/pages/web/types.d.ts describes the fields. Times become microseconds.
#ifndef BRAMAH_SIM_RECORD_RECORDING_JSON_H_
#define BRAMAH_SIM_RECORD_RECORDING_JSON_H_

#include <cstddef>
#include <string>

#include "nlohmann/json.hpp"
#include "sim/record/recording.h"

namespace bramah::sim {

// "no master for 53s", for the heading of a page. Empty if `outage` is shorter than kLongOutage.
std::string LongOutageText(Duration outage);

// The result has `items_max` each of spans, log samples, details and messages, a quarter as many lines of the timeline, and eight
// times as many steps: those near the cursor. "left_out" has a sentence for each list that lost something.
nlohmann::ordered_json RecordingJson(const Recording& recording, size_t items_max);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_RECORDING_JSON_H_
