// lease.session and lease.proxy at a master, for one term [L2, L3, L8, L11].
//
//   - a lease is granted with authority, reports no longer a hold than there was, and fits into what the next master will assume
//   - no expiry is proposed before every promise for the session has ended: this master's, its predecessors' and its proxies'
//   - Lmax is lowered only to a value that covers what is left of all those promises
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

class SessionLeaseChecker {
 public:
  // `leader` outlives the checker.
  explicit SessionLeaseChecker(const LeaderLeaseChecker* leader) : leader_(leader) {}

  // The master has applied all entries of its predecessors, whose authority ended before `elected_at`.
  void TakeOver(Time elected_at, const replica::ServerView& view);
  // The master grants a lease. `asked_at` is when the request was first delivered.
  void Granted(const LocalStep& step, const replica::ServerView& view, const SessionGrant& grant, std::optional<Time> asked_at);
  void SentToProxy(const LocalStep& step, const replica::ServerView& view, ConnId proxy, const v1::Relay& relay);
  // A proxy reports that its promises under this parking have ended.
  void Lapsed(uint64_t parking) { parkings_.erase(parking); }
  void ProposedLeaseMax(const LocalStep& step, Duration lease_max);
  // The master proposes an expiry. `awaited` says that no successor has declared the session's process dead.
  void ProposedExpiry(const LocalStep& step, SessionId session, bool awaited);

  // Returns until when the session's client may rely on it.
  Time PromisedUntil(SessionId session) const;

 private:
  struct Promises {
    Time direct = kLongAgo;
    Time by_proxy = kLongAgo;  // The end of what proxies have promised under parkings that were recalled.
    bool expired = false;
  };
  struct Parking {
    ConnId proxy;
    SessionId session;
  };

  Duration LeaseMax(const replica::ServerView& view) const;
  Time ParkEnd(ConnId proxy) const;
  void Renewed(const LocalStep& step, const replica::ServerView& view, ConnId proxy, Duration length);

  const LeaderLeaseChecker* leader_;
  std::map<SessionId, Promises> sessions_;
  std::map<uint64_t, Parking> parkings_;  // The parkings in force, by their numbers.
  std::map<ConnId, Time> park_ends_;
  Duration proposed_max_ = kNever;  // The latest Lmax that this master has proposed.
  Time latest_end_ = kLongAgo;      // The latest end of all promises that Lmax has to cover.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_SESSION_LEASE_CHECKER_H_
