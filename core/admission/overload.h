// Overload: when a master or a proxy has kept its clients waiting. That time is not charged to their leases [D-106].
//
// There are two signs of it. A timer that fires late has waited in the same queue as the clients' messages. And if many sessions
// reconnect just before they would expire, others probably wait in a queue that this process cannot see: the kernel's, a proxy's,
// or that of TLS handshakes.
#ifndef BRAMAH_CORE_ADMISSION_OVERLOAD_H_
#define BRAMAH_CORE_ADMISSION_OVERLOAD_H_

#include <cstddef>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace bramah::admission {

// By how much overload and pauses together postpone an expiry at most: the clients' grace period [Chubby §2.8].
inline constexpr Duration kCreditMax = 45 * kSecond;

struct OverloadPolicy {
  Duration credit_max = kCreditMax;  // 0: overload postpones nothing
  Duration window = 2 * kSecond;     // overload is assumed for at most so long after a sign of it
  size_t crowd = 16;                 // so many late sessions within a window are a sign; at least 1
};

// All times are local, and `now` never falls.
class Overload {
 public:
  explicit Overload(const OverloadPolicy& policy = {}) : policy_(policy) {}

  // `late`: as in TimerFired.
  void OnTimer(Time now, Duration late);
  // A client has reconnected and proved that it owns `session`, whose lease of `length` ends at `end`.
  void OnReconnect(Time now, SessionId session, Time end, Duration length);

  // Returns `end` plus the overload since a lease of `length` began that ends then, but at most plus `credit_max`. The result
  // grows while overload lasts.
  Time Postponed(Time end, Duration length) const;
  // The time in overload so far, with what is assumed for the near future.
  Duration total() const { return periods_.empty() ? 0 : periods_.back().total; }

 private:
  struct Period {
    Time from = 0;
    Time to = 0;
    Duration total = 0;  // of this and all earlier ones
  };

  void Add(Time from, Time to);

  OverloadPolicy policy_;
  std::vector<Period> periods_;                   // disjoint, in order; enough of the latest to reach credit_max
  std::vector<std::pair<Time, SessionId>> late_;  // the latest distinct sessions that came late
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_OVERLOAD_H_
