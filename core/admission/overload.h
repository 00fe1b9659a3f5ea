// Overload: the waits that a master or a proxy knows of, by which it postpones expiry [D-106, L13].
//
// Whoever sees that a KeepAlive can have been waiting reports that wait, with the sessions that it can have delayed. A session is
// kept beyond its lease for the longest such wait since that lease began. Waits never add up, and none extends a lease.
#ifndef BRAMAH_CORE_ADMISSION_OVERLOAD_H_
#define BRAMAH_CORE_ADMISSION_OVERLOAD_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace bramah::admission {

struct OverloadPolicy {
  Duration credit_max = 45 * kSecond;  // by which an expiry is postponed at most: the clients' grace period [Chubby §2.8]
  Duration window = 2 * kSecond;       // a session is late if it returns with less of its lease left, and less than a sixth
  size_t crowd = 16;                   // so many late sessions within a window show a queue; at least 1
};

// The sessions that a wait can have delayed. Any greater value is the id of a proxy's connection, and stands for those behind it.
enum class Scope : uint64_t {
  kAll,
  kNative,
  kZooKeeper,
  kUnplaced,  // These may queue at any proxy: this master has not heard from them, or their proxy's connection is gone.
};

// All times are local, and `now` never falls.
class Overload {
 public:
  explicit Overload(const OverloadPolicy& policy = {}) : policy_(policy) {}

  // A KeepAlive can have been waiting for so long, until now. Any value is safe; one below TimerFired::kLateMin is ignored.
  void Report(Scope scope, Time now, Duration wait);
  // A client has reconnected to `port` and proved that it owns `session`, whose lease of `length` ends at `end`. If it is late, and
  // this process is busy or many others are late too, more probably wait where it cannot see them: in the kernel, or for TLS.
  void OnReconnect(Scope port, Time now, SessionId session, Time end, Duration length);
  void Forget(Scope scope) { queues_.erase(scope); }

  // Returns until when a session is kept whose lease of `length` ends at `end`. It belongs to kAll and to the two scopes.
  Time Postponed(Time end, Duration length, Scope port = Scope::kAll, Scope way = Scope::kAll) const;
  // Returns the longest part of one wait of this scope that lies after `since`, but at most `credit_max`.
  Duration LongestSince(Scope scope, Time since) const;
  // The time so far in which clients have waited for this process, not for a proxy.
  Duration total() const { return total_; }

 private:
  struct Wait {
    Time from = 0;
    Time to = 0;
  };
  struct Queue {
    std::vector<Wait> waits;                       // Each is later and shorter than the one before it.
    std::vector<std::pair<Time, SessionId>> late;  // These are the latest distinct sessions that came late.
  };

  OverloadPolicy policy_;
  std::map<Scope, Queue> queues_;
  Duration total_ = 0;
  Time counted_until_ = INT64_MIN;
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_OVERLOAD_H_
