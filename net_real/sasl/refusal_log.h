// RefusalLog: logs failed SASL exchanges. Each kind of failure has its own rate limit, so a flood of one hides no other.
#ifndef BRAMAH_NET_REAL_SASL_REFUSAL_LOG_H_
#define BRAMAH_NET_REAL_SASL_REFUSAL_LOG_H_

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "core/base/problem.h"
#include "core/base/time.h"
#include "net_real/base/warning_limiter.h"

namespace bramah::net_real {

class RefusalLog {
 public:
  // `log` must escape its line, which can quote a client.
  explicit RefusalLog(std::function<void(const std::string&)> log) : log_(std::move(log)) {}

  // `address` is the client's host:port. Refusals with the same remedy are of one kind.
  void Add(Time now, const std::string& address, const Problem& refusal) {
    const std::string cause = refusal.cause.substr(0, kCauseBytesMax);
    if (limiters_[refusal.remedy].Admits(now, address.substr(0, address.rfind(':')) + " " + cause))
      log_("warning: SASL authentication of the ZooKeeper client at " + address + " failed: " + cause + "; " + refusal.remedy);
  }

 private:
  static constexpr size_t kCauseBytesMax = 400;

  std::function<void(const std::string&)> log_;
  std::map<std::string, WarningLimiter> limiters_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_REFUSAL_LOG_H_
