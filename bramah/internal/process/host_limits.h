// The limits of a SimulatedHost, which are the same in the simulator and on a real machine.
#ifndef BRAMAH_BRAMAH_INTERNAL_PROCESS_HOST_LIMITS_H_
#define BRAMAH_BRAMAH_INTERNAL_PROCESS_HOST_LIMITS_H_

#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "bramah/process.h"
#include "core/base/time.h"

namespace bramah {

// Returns why SimulatedHost::Send refuses `message`, or "" if it does not.
inline std::string ProblemOfServiceMessage(std::string_view message) {
  if (message.size() <= kMessageBytesMax) return "";
  return absl::StrCat("Send got a message of ", message.size(), " bytes, and the limit is ", kMessageBytesMax, "; split it");
}

// Returns the wait of SimulatedHost::After as a duration that can be added to any reading of a clock.
inline Duration TimerWaitOf(absl::Duration wait) {
  constexpr absl::Duration kCentury = absl::Hours(100 * 365 * 24);
  return absl::ToInt64Nanoseconds(std::clamp(wait, absl::ZeroDuration(), kCentury));
}

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_PROCESS_HOST_LIMITS_H_
