// WarningLimiter: keeps repeated warnings from flooding a log.
#ifndef BRAMAH_NET_REAL_BASE_WARNING_LIMITER_H_
#define BRAMAH_NET_REAL_BASE_WARNING_LIMITER_H_

#include <map>
#include <string>

#include "core/base/time.h"

namespace bramah::net_real {

class WarningLimiter {
 public:
  // Returns whether to log `text`: each text once a minute, and at most 100 different ones in that time.
  bool Admits(Time now, const std::string& text) {
    std::erase_if(logged_at_, [now](const auto& logged) { return now - logged.second > kPeriod; });
    return logged_at_.size() < kTextsMax && logged_at_.emplace(text, now).second;
  }

 private:
  static constexpr Duration kPeriod = 60 * kSecond;
  static constexpr size_t kTextsMax = 100;

  std::map<std::string, Time> logged_at_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_WARNING_LIMITER_H_
