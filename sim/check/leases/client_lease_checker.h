// lease.session and lease.cache at a client [L2, L7, A-12]. A local lease rests on a delivered response, counts from the first
// transmission of its request, and is shortened by the drift. No time counts that an unreliable clock may have measured. The
// cache is used only within these leases. A holder that learns of a failover while lapsed believes in a lock again only after a
// response of the new master [L5].
#ifndef BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_

#include <vector>

#include "core/client/client.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/request_times.h"
#include "sim/check/step.h"

namespace bramah::sim {

class ClientLeaseChecker {
 public:
  explicit ClientLeaseChecker(const LeaseSettings& settings) : settings_(settings) {}

  void AfterStep(const LocalStep& step, const client::ClientView& view);

 private:
  void Received(const Message& message);
  void Sent(const LocalStep& step, const Message& message);
  void CheckBeliefs(const LocalStep& step, const client::ClientView& view);
  Time CacheEnd() const;

  LeaseSettings settings_;
  RequestTimes sent_;
  SessionId session_;
  Epoch epoch_;
  std::vector<Position> unverified_;  // The generations of the locks that an earlier master may have removed.
  // The latest ends that the delivered responses justify.
  Time lease_end_ = kLongAgo;
  Time cache_lease_end_ = kLongAgo;
  bool needs_cache_lease_ = false;  // The client has told the master that it uses cache leases.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_
