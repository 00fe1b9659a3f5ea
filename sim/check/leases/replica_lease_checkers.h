// The lease checkers of one replica from its start to its end. Passes each message and proposal to those of the replica's roles,
// and checks that only a leader grants leases, and that it answers reads with authority (lease.leader).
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

class ReplicaLeaseCheckers {
 public:
  ReplicaLeaseCheckers(const LeaseSettings& settings, ReplicaId self)
      : settings_(settings), self_(self), voter_(settings, self) {}

  void AfterStep(const LocalStep& step, const replica::ServerView& view);

 private:
  struct Leadership {
    Leadership(const LeaseSettings& settings, ReplicaId self, Term term, Time now)
        : elected_at(now), leader(settings, self, term, now), sessions(&leader), caches(&leader) {}
    Time elected_at;
    LeaderLeaseChecker leader;
    SessionLeaseChecker sessions;
    CacheLeaseChecker caches;
  };

  void Received(const LocalStep& step);
  void Sent(const LocalStep& step, const replica::ServerView& view, const Transmission& sent);
  void SentAsLeader(const LocalStep& step, const replica::ServerView& view, const Transmission& sent);
  void Happened(const LocalStep& step, const replica::ServerView& view, const CoreEvent& event);
  void Proposed(const LocalStep& step, const replica::ServerView& view, LogIndex index);

  LeaseSettings settings_;
  ReplicaId self_;
  VotePromiseChecker voter_;
  ZooKeeperLeaseChecker zookeeper_{settings_};
  RequestTimes arrivals_;
  std::map<SessionId, Epoch> presented_;    // Each session has named this epoch in its latest KeepAlive.
  std::set<SessionId> declared_dead_;       // The sessions that a client has declared dead when it took them over.
  std::unique_ptr<Leadership> leadership_;  // It is null unless the replica leads, or has led earlier in this step.
  v1::Command command_;                     // Each proposed entry is parsed into this message.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_REPLICA_LEASE_CHECKERS_H_
