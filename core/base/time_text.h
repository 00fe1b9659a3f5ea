#ifndef BRAMAH_CORE_BASE_TIME_TEXT_H_
#define BRAMAH_CORE_BASE_TIME_TEXT_H_

#include <string>

#include "core/base/time.h"

namespace bramah {

// Formats a measured time or duration for people: "0.909s", "17.25s", "2s". Truncates to milliseconds, unless a nonzero
// time would read "0s". Returns "eternity" for kNever and for the time remaining until it.
std::string TimeText(Duration time);

}  // namespace bramah

#endif  // BRAMAH_CORE_BASE_TIME_TEXT_H_
