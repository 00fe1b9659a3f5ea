// The lease rules of one replica from its start to its end. Passes each message and proposal to the rules of the replica's roles,
// and checks that only a leader grants leases, and that it answers reads with authority (lease.leader).
#ifndef BRAMAH_SIM_RULES_REPLICA_RULES_H_
#define BRAMAH_SIM_RULES_REPLICA_RULES_H_

#include <memory>
#include <set>

#include "core/replica/view.h"
#include "sim/rules/cache_rules.h"
#include "sim/rules/leader_rules.h"
#include "sim/rules/observed_step.h"
#include "sim/rules/request_times.h"
#include "sim/rules/session_rules.h"
#include "sim/rules/voter_rules.h"
#include "sim/rules/zookeeper_rules.h"

namespace bramah::sim {

class ReplicaRules {
 public:
  ReplicaRules(const LeaseSettings& settings, ReplicaId self) : settings_(settings), self_(self), voter_(settings) {}

  void AfterStep(const ObservedStep& step, const replica::ServerView& view);

 private:
  struct Leadership {
    Leadership(const LeaseSettings& settings, ReplicaId self, Term term, Time now)
        : elected_at(now), leader(settings, self, term, now), sessions(&leader), caches(&leader) {}
    Time elected_at;
    LeaderRules leader;
    SessionRules sessions;
    CacheRules caches;
  };

  void Received(const ObservedStep& step);
  void Sent(const ObservedStep& step, const replica::ServerView& view, const Transmission& sent);
  void SentAsLeader(const ObservedStep& step, const replica::ServerView& view, const Transmission& sent);
  void Happened(const ObservedStep& step, const replica::ServerView& view, const CoreEvent& event);
  void Proposed(const ObservedStep& step, const replica::ServerView& view, LogIndex index);

  LeaseSettings settings_;
  ReplicaId self_;
  VoterRules voter_;
  ZooKeeperRules zookeeper_;
  RequestTimes arrivals_;
  std::set<SessionId> declared_dead_;         // by the clients that take them over
  std::unique_ptr<Leadership> leadership_;    // null unless it leads, or has led earlier in this step
  v1::Command command_;                       // reused for parsing
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RULES_REPLICA_RULES_H_
