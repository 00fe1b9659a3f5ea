// ReplicaLeaseCheckers passes each message and each proposal of one replica to the lease checkers of its roles.
// VotePromiseChecker and ZooKeeperLeaseChecker live as long as the process. LeaderLeaseChecker, SessionLeaseChecker and
// CacheLeaseChecker live for one term in which the replica leads. The class also checks one rule itself [INV-46].
//
// lease.leader: only a leader has a leader lease or grants any lease. A master answers a linearizable read only with proof that
//   it has led at some instant since the request arrived.
//   Broken by: a master is cut off until its leader lease has ended, and then answers a read.
//
// Nothing is checked before the replica is ready or after it has halted. A refused read shows no state, so it needs no proof. Nor
// does a response that answers no recorded read, such as that of a stale read or of a write.
#ifndef BRAMAH_SIM_CHECK_LEASES_REPLICA_LEASE_CHECKERS_H_
#define BRAMAH_SIM_CHECK_LEASES_REPLICA_LEASE_CHECKERS_H_

#include <map>
#include <memory>
#include <set>

#include "core/replica/view.h"
#include "sim/check/leases/cache_lease_checker.h"
#include "sim/check/leases/leader_lease_checker.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/request_times.h"
#include "sim/check/leases/session_lease_checker.h"
#include "sim/check/leases/vote_promise_checker.h"
#include "sim/check/leases/zookeeper_lease_checker.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new ReplicaLeaseCheckers. All times are by the replica's clock.
class ReplicaLeaseCheckers {
 public:
  ReplicaLeaseCheckers(const LeaseSettings& settings, ReplicaId self)
      : settings_(settings), self_(self), voter_(settings, self) {}

  // Checks a step of the replica. `view` is its state after the step.
  void AfterStep(const LocalStep& step, const replica::ServerView& view);

 private:
  // The checkers of one term in which the replica leads. `sessions` and `caches` point to `leader`, so the struct must not move.
  struct Leadership {
    Leadership(const LeaseSettings& settings, ReplicaId self, Term term, Time now)
        : elected_at(now), leader(settings, self, term, now), sessions(&leader), caches(&leader) {}
    Time elected_at;
    LeaderLeaseChecker leader;
    SessionLeaseChecker sessions;
    CacheLeaseChecker caches;
  };

  // Passes on the message that the step receives.
  void Received(const LocalStep& step);
  // Passes on a message that the step sends.
  void Sent(const LocalStep& step, const replica::ServerView& view, const Transmission& sent);
  void SentAsLeader(const LocalStep& step, const replica::ServerView& view, const Transmission& sent);
  // Checks that a response to a read has proof of leadership. `message` is without its Relay, and may be of any kind.
  void CheckRead(const LocalStep& step, const Message& message) const;
  // Passes on an event of the step.
  void Happened(const LocalStep& step, const replica::ServerView& view, const CoreEvent& event);
  // Passes on the entry that the leader has appended at `index`.
  void Proposed(const LocalStep& step, const replica::ServerView& view, LogIndex index);

  LeaseSettings settings_;
  ReplicaId self_;
  VotePromiseChecker voter_;
  ZooKeeperLeaseChecker zookeeper_{settings_};
  RequestTimes arrivals_;                   // When each request whose response needs authority first arrived.
  std::map<SessionId, Epoch> presented_;    // The epoch that each session has named in its latest KeepAlive.
  std::set<SessionId> declared_dead_;       // The sessions that a client has declared dead when it took them over.
  std::unique_ptr<Leadership> leadership_;  // Null unless the replica leads, or has led earlier in this step.
  v1::Command command_;                     // The latest proposed command. Kept between entries to save allocations.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_REPLICA_LEASE_CHECKERS_H_
