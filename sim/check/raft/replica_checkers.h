// The checkers that need nothing but the replicas of one cell: Raft's properties, durability, configurations, leader leases and
// digests. Each incarnation has these, and so has a foreign cell, which has no clients.
#ifndef BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_
#define BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_

#include <algorithm>
#include <vector>

#include "core/api/effects.h"
#include "sim/base/decision.h"
#include "sim/check/raft/authority_checker.h"
#include "sim/check/raft/configuration_checker.h"
#include "sim/check/raft/digest_checker.h"
#include "sim/check/raft/durability_checker.h"
#include "sim/check/raft/raft_checker.h"

namespace bramah::sim {

struct ReplicaCheckers {
  // `clocks`: by id - 1. `reporter` outlives the checkers.
  ReplicaCheckers(const std::vector<LocalClock>& clocks, bool synced_late, Quorums quorums, Reporter* reporter)
      : raft(static_cast<uint32_t>(clocks.size()), reporter, quorums),
        durability(static_cast<uint32_t>(clocks.size()), synced_late, &raft, reporter),
        configurations(static_cast<uint32_t>(clocks.size()), reporter),
        authority(clocks, reporter),
        digest(static_cast<uint32_t>(clocks.size()), reporter) {}
  ReplicaCheckers(const ReplicaCheckers&) = delete;

  void Booted(ReplicaId replica) {
    raft.Booted(replica);
    digest.Booted(replica);
    configurations.Booted(replica);
    authority.Stopped(replica);
  }

  void Crashed(ReplicaId replica, bool machine) {
    durability.Crashed(replica, machine);
    raft.Crashed(replica);
    authority.Stopped(replica);
  }

  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
    const LogIndex rewritten = raft.AfterStep(at, replica, view);
    configurations.AfterStep(at, replica, view);
    authority.AfterStep(at, replica, view);
    const auto recovers = [](const CoreEvent& event) { return event.kind == CoreEvent::kRecovered; };
    durability.AfterStep(at, replica, view, rewritten, std::any_of(effects.events().begin(), effects.events().end(), recovers));
    if (view.ready) digest.AfterStep(at, replica, view);
  }

  RaftChecker raft;
  DurabilityChecker durability;
  ConfigurationChecker configurations;
  AuthorityChecker authority;
  DigestChecker digest;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_
