// lease.session and lease.cache at a client [L2, L7, A-12]. A local lease rests on a delivered response, counts from the first
// transmission of its request, and is shortened by the drift. No time counts that an unreliable clock may have measured. The
// cache is used only within these leases. A client that learns of a failover while lapsed believes in a lock that it held or
// had asked for only after the new master has answered a read of that handle [L5].
#ifndef BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_

#include <map>
#include <set>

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
  void FollowRequest(const v1::Request& request);
  void CheckBeliefs(const LocalStep& step, const client::ClientView& view);
  Time CacheEnd() const;

  LeaseSettings settings_;
  RequestTimes sent_;
  SessionId session_;
  Epoch epoch_;
  // Handles are named as on the wire.
  std::map<uint64_t, HandleId> acquires_;  // The Acquires that were neither refused nor undone, by request id.
  std::set<HandleId> unverified_;          // An earlier master may have removed the locks of these.
  std::map<uint64_t, HandleId> reads_;     // The reads that can verify one, by the ids of their requests.
  // The latest ends that the delivered responses justify.
  Time lease_end_ = kLongAgo;
  Time cache_lease_end_ = kLongAgo;
  bool needs_cache_lease_ = false;  // The client has told the master that it uses cache leases.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_
