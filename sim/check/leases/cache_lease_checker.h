// lease.cache at a master, for one term [L4, L5, L7].
//
//   - a cache lease lies within the leader lease, and goes only to a client that has acknowledged all invalidations
//   - leadership is transferred only when all cache leases have ended
//   - no change is proposed while an inherited session may use a cache that it has not flushed
//   - no change is proposed while a proxy may serve an answer that it covers: until it acknowledges, or its lease ends
//   - a node's removal is proposed only when each holder of its lock has acknowledged that or lapsed, and the entry records what
//     is left of their leases [D-86]
#ifndef BRAMAH_SIM_CHECK_LEASES_CACHE_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_CACHE_LEASE_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>

#include "absl/functional/function_ref.h"
#include "core/api/cache.h"
#include "core/replica/view.h"
#include "sim/check/leases/leader_lease_checker.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class CacheLeaseChecker {
 public:
  // Returns how much longer the client of a session may rely on it.
  using LeaseLeft = absl::FunctionRef<Duration(SessionId)>;

  // `leader` outlives the checker.
  explicit CacheLeaseChecker(const LeaderLeaseChecker* leader) : leader_(leader) {}

  // `presented` has the epochs of earlier KeepAlives. Only in a fork can one of them be the new epoch.
  void TakeOver(const replica::ServerView& view, const std::map<SessionId, Epoch>& presented);
  // Both take a client's message as it is without a proxy.
  void Received(const Message& message);
  void Sent(const LocalStep& step, const Message& message);
  void ReceivedFromProxy(ConnId proxy, const v1::Relay& relay);
  void SentToProxy(const LocalStep& step, ConnId proxy, const v1::Relay& relay);
  void Proposed(const LocalStep& step, const cell::Cell& cell, const v1::Command& command, LeaseLeft lease_left);

 private:
  struct Cacher {
    uint64_t invalidated = 0;  // The item number of the latest invalidation that was sent.
    uint64_t acknowledged = 0;
    bool leaving = false;  // The client has asked to end its session, and so has dropped its cache and its locks.
  };

  // An invalidation that a proxy has not acknowledged, and the end of the cache lease that it had then.
  struct Owed {
    Touch touch;
    Time until = 0;
  };
  struct Proxy {
    Time leased_until = kLongAgo;
    std::map<uint64_t, uint32_t> kept;  // The classes of each node that it may have cached since its latest invalidation.
    std::multimap<uint64_t, Owed> owed;  // The keys are the numbers of the items.
  };

  void Granted(const LocalStep& step, Duration length);
  void CheckProxies(const LocalStep& step, const v1::Command& command) const;
  void CheckHolders(const LocalStep& step, const cell::Cell& cell, const v1::Command& command, LeaseLeft lease_left);

  const LeaderLeaseChecker* leader_;
  Epoch epoch_;
  std::map<SessionId, Cacher> cachers_;
  std::map<ConnId, Proxy> proxies_;
  std::set<SessionId> unflushed_;
  std::map<uint64_t, uint64_t> revoked_;  // The number of the first item that revoked each HoldId.
  Time leased_until_ = kLongAgo;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_CACHE_LEASE_CHECKER_H_
