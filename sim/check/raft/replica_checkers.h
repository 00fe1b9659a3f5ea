// The checkers that need nothing but the replicas of one cell: Raft's properties, configurations, leader leases and digests. A
// foreign cell, which has no clients and no faults, has these.
#ifndef BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_
#define BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_

#include <vector>

#include "sim/check/raft/authority_checker.h"
#include "sim/check/raft/configuration_checker.h"
#include "sim/check/raft/digest_checker.h"
#include "sim/check/raft/raft_checker.h"

namespace bramah::sim {

class ReplicaCheckers {
 public:
  // `clocks`: by id - 1. `reporter` outlives the checkers.
  ReplicaCheckers(const std::vector<LocalClock>& clocks, Reporter* reporter)
      : raft_(static_cast<uint32_t>(clocks.size()), reporter),
        configurations_(static_cast<uint32_t>(clocks.size()), reporter),
        authority_(clocks, reporter),
        digest_(static_cast<uint32_t>(clocks.size()), reporter) {}

  // Its process has ended.
  void Crashed(ReplicaId replica) {
    raft_.Crashed(replica);
    configurations_.Booted(replica);
    authority_.Stopped(replica);
    digest_.Booted(replica);
  }

  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view) {
    raft_.AfterStep(at, replica, view);
    configurations_.AfterStep(at, replica, view);
    authority_.AfterStep(at, replica, view);
    if (view.ready) digest_.AfterStep(at, replica, view);
  }

 private:
  RaftChecker raft_;
  ConfigurationChecker configurations_;
  AuthorityChecker authority_;
  DigestChecker digest_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_
