// SessionLeaseChecker checks the leases that a master grants to sessions and to proxies [L2, L3, L8, L11]. Lmax is the replicated
// bound on all leases, for which a new master keeps each session. A proxy renews the sessions that are parked with it by itself,
// within a park lease from the master.
//
// lease.session:
//   - A lease answers a request, and is granted with proof that the master has led since that request arrived.
//   - The response does not overstate for how long the master has held the request.
//   - The lease ends within what the next master has to honour: Lmax, or the length that the session has chosen.
//   - No expiry is proposed before the leases of this master and of its predecessors have ended, and none is extended after it.
//   - Lmax is lowered only to a value that covers what is left of all leases that rely on it.
//   Broken by: a master grants a lease of 12 s, and proposes to expire the session 11 s later.
// lease.proxy:
//   - A park lease is granted under a leader lease, and lasts at most Lmax. No session with a chosen lease length is parked.
//   - No expiry is proposed while a proxy's promise for the session may still run.
//   Broken by: a master recalls a parked session, and proposes its expiry before the park lease has ended.
//
// An expiry need not wait if a client that takes the session over has declared its process dead. The length of a lease is not
// checked if the cell no longer has the session.
#ifndef BRAMAH_SIM_CHECK_LEASES_SESSION_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_SESSION_LEASE_CHECKER_H_

#include <cstdint>
#include <map>
#include <optional>

#include "core/replica/view.h"
#include "sim/check/leases/leader_lease_checker.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/session_grant.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each term in which a replica leads needs a new checker. All times are by the master's clock.
class SessionLeaseChecker {
 public:
  // `leader` must outlive the checker.
  explicit SessionLeaseChecker(const LeaderLeaseChecker* leader) : leader_(leader) {}

  // Records the leases that a new master inherits. The master has applied all entries of its predecessors, whose authority ended
  // before `elected_at`.
  void TakeOver(Time elected_at, const replica::ServerView& view);
  // Checks a lease that the master grants. `asked_at` is when the request was first delivered, if it ever was.
  void Granted(const LocalStep& step, const replica::ServerView& view, const SessionGrant& grant, std::optional<Time> asked_at);
  // Checks and records a message to a proxy, which may renew its park lease, park a session or recall one.
  void SentToProxy(const LocalStep& step, const replica::ServerView& view, ConnId proxy, const v1::Relay& relay);
  // Records a proxy's report that its promises under the parking of this number have ended.
  void Lapsed(uint64_t parking) { parkings_.erase(parking); }
  // Checks the proposal of a new Lmax.
  void ProposedLeaseMax(const LocalStep& step, Duration lease_max);
  // Checks the proposal of an expiry. `must_wait` is false if a client has declared the session's process dead.
  void ProposedExpiry(const LocalStep& step, SessionId session, bool must_wait);

  // Returns until when the session's client may rely on it, or kLongAgo if nothing was promised.
  Time PromisedUntil(SessionId session) const;

 private:
  // What has been promised to one session.
  struct Promises {
    Time direct = kLongAgo;        // The end of what this master or a predecessor has promised.
    Time by_proxy = kLongAgo;      // The end of what proxies may have promised under parkings that were recalled.
    bool expiry_proposed = false;  // Whether this master has proposed to expire the session.
  };
  // A period in which a proxy renews a session by itself.
  struct Parking {
    ConnId proxy;
    SessionId session;
  };

  // Returns the smallest Lmax that the next master may find.
  Duration LeaseMax(const replica::ServerView& view) const;
  // Returns the end of the proxy's park lease, or kLongAgo if it has had none.
  Time ParkEnd(ConnId proxy) const;
  // Checks and records a park lease that lasts for `length` from now.
  void GrantedParkLease(const LocalStep& step, const replica::ServerView& view, ConnId proxy, Duration length);

  const LeaderLeaseChecker* leader_;
  std::map<SessionId, Promises> sessions_;
  std::map<uint64_t, Parking> parkings_;  // The parkings in force, by their numbers.
  std::map<ConnId, Time> park_ends_;      // The end of each proxy's park lease.
  Duration proposed_max_ = kNever;        // The latest Lmax that this master has proposed.
  Time latest_end_ = kLongAgo;            // The latest end of all promises that Lmax has to cover.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_SESSION_LEASE_CHECKER_H_
