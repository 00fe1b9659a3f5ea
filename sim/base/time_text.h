#ifndef BRAMAH_SIM_BASE_TIME_TEXT_H_
#define BRAMAH_SIM_BASE_TIME_TEXT_H_

#include <string>

#include "core/base/time.h"

namespace bramah::sim {

// Formats a simulated time or duration as the pages do: "0.909s", "17.25s", "2s". Truncates to milliseconds, unless a nonzero
// time would read "0s". Returns "eternity" for kNever and for the time remaining until it.
std::string TimeText(Duration time);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_TIME_TEXT_H_
