// CacheLeaseChecker checks that a master changes nothing that a cache or a lock holder may still rely on [L4, L5, L7]. A cache
// lease allows a client or a proxy to answer from its cache. ClientLeaseChecker and ProxyLeaseChecker check their side.
//
// lease.cache:
//   - A cache lease lies within the leader lease. A client gets one only on request, and only if it has acknowledged the failover
//     and all invalidations.
//   - Leadership is transferred only when all cache leases have ended.
//   - No change is proposed while a session may use a cache that it has filled under an earlier master.
//   - No change is proposed while a proxy may serve an answer that the change affects. The master must wait until the proxy has
//     acknowledged the invalidation, or until its cache lease has ended.
//   - A node's removal is proposed only when each holder of its lock has acknowledged that or has lapsed. The entry records what
//   is
//     left of their leases [D-86].
//   Broken by: a master with 100 ms of its leader lease left grants a cache lease of 200 ms.
//
// A proposal without `covers` invalidates nothing, and is not a case. A client that has asked to end its session need not
// acknowledge anything. A holder that removes the node itself needs no record of its lease.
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

// Each term in which a replica leads needs a new checker. All times are by the master's clock.
class CacheLeaseChecker {
 public:
  // Returns how much longer the client of a session may rely on that session. The result is not positive if it has lapsed.
  using LeaseLeft = absl::FunctionRef<Duration(SessionId)>;

  // `leader` must outlive the checker.
  explicit CacheLeaseChecker(const LeaderLeaseChecker* leader) : leader_(leader) {}

  // Records the caches that a new master inherits. `presented` has the epoch that each session has named in its latest KeepAlive
  // to this replica. Only in a forked cell can that already be the new epoch.
  void TakeOver(const replica::ServerView& view, const std::map<SessionId, Epoch>& presented);
  // Records a client's message. If it came through a proxy, the caller has taken it out of its Relay.
  void Received(const Message& message);
  // Checks and records a message that the master sends, likewise without its Relay.
  void Sent(const LocalStep& step, const Message& message);
  // Records the invalidations that a proxy acknowledges.
  void ReceivedFromProxy(ConnId proxy, const v1::Relay& relay);
  // Records what a message to a proxy invalidates or lets it cache, and checks a cache lease that it grants.
  void SentToProxy(const LocalStep& step, ConnId proxy, const v1::Relay& relay);
  // Checks a command that the master appends to its log. `cell` is the master's applied state.
  void Proposed(const LocalStep& step, const cell::Cell& cell, const v1::Command& command, LeaseLeft lease_left);

 private:
  // What a session has been told of invalidations. The master numbers the items that it sends to a session.
  struct Cacher {
    uint64_t invalidated = 0;   // The number of the latest invalidation or flush that was sent.
    uint64_t acknowledged = 0;  // The highest number that the session has acknowledged.
    bool leaving = false;       // Whether the client has asked to end its session, and so has dropped its cache and its locks.
  };

  // An invalidation or a flush that a proxy has not acknowledged.
  struct Invalidation {
    Touch touch;     // What the proxy must drop. A flush has no classes.
    Time until = 0;  // The end of the cache lease within which the proxy may use that without having seen the item.
  };
  // What a proxy may have in its cache.
  struct Proxy {
    // Records an invalidation or a flush that is sent to the proxy.
    void Invalidate(const v1::SessionItem& item);
    // Returns whether the proxy may still have an answer that depends on `touch`, and has no reason to drop it by `now`.
    bool MayHaveCached(const Touch& touch, Time now) const;

    Time leased_until = kLongAgo;         // The end of the proxy's cache lease.
    std::map<uint64_t, uint32_t> cached;  // By Touch::id, the classes that it may have cached since their latest invalidation.
    std::multimap<uint64_t, Invalidation> unacknowledged;  // By the number of the item whose acknowledgement completes each.
  };

  // Records the invalidations and flushes that a response brings to its session.
  void RecordInvalidations(const v1::KeepAliveReply& reply);
  // Records a cache lease of a client or a proxy, and checks that it lies within the leader lease.
  void Granted(const LocalStep& step, Duration length);
  // Checks that the step has received a request for a cache lease, from a client that has acknowledged everything.
  void CheckRequester(const LocalStep& step);
  // Checks that no proxy may serve an answer that the proposed command affects.
  void CheckProxies(const LocalStep& step, const v1::Command& command) const;
  // Checks that the holders of the locks that the proposed command removes know of that, or have lapsed.
  void CheckHolders(const LocalStep& step, const cell::Cell& cell, const v1::Command& command, LeaseLeft lease_left);

  const LeaderLeaseChecker* leader_;
  Epoch epoch_;  // The master's epoch. None until it has taken over.
  std::map<SessionId, Cacher> cachers_;
  std::map<ConnId, Proxy> proxies_;
  std::set<SessionId> unflushed_;         // The inherited sessions with a cache that have not yet acknowledged this epoch.
  std::map<uint64_t, uint64_t> revoked_;  // By HoldId, the number of the first item that told the holder of the removal.
  Time leased_until_ = kLongAgo;          // The latest end of all cache leases.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_CACHE_LEASE_CHECKER_H_
