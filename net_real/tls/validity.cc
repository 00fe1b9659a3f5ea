#include "net_real/tls/validity.h"

#include <algorithm>
#include <cstdint>

namespace bramah::net_real {

std::chrono::system_clock::time_point Validity::NoticeAt(std::chrono::days notice) const {
  using std::chrono::seconds;
  constexpr std::chrono::days kUsualLifetime(90);
  // A peer may report any times, and only their seconds can be subtracted without overflow.
  const seconds last = std::max(std::chrono::floor<seconds>(end.time_since_epoch()), seconds(0));
  const seconds lifetime = last - std::chrono::floor<seconds>(begin.time_since_epoch());
  const seconds share = std::clamp<seconds>(lifetime, seconds(0), kUsualLifetime) * notice.count() / kUsualLifetime.count();
  return std::chrono::system_clock::time_point(last - share);
}

std::string Validity::NoticeText(std::chrono::days notice) const {
  const int64_t hours = std::chrono::ceil<std::chrono::hours>(end - NoticeAt(notice)).count();
  if (hours <= 1) return "expires in less than an hour";
  return "expires in less than " + (hours < 48 ? std::to_string(hours) + " hours" : std::to_string((hours + 23) / 24) + " days");
}

}  // namespace bramah::net_real
