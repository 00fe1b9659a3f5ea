// The checkers that need nothing but the replicas of one cell: Raft's properties, configurations, leader leases and digests. A
// cell other than the first one of a run, restored or foreign, has these.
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
  ReplicaCheckers(const std::vector<LocalClock>& clocks, bool clocks_within_rho, Reporter* reporter)
      : raft_(static_cast<uint32_t>(clocks.size()), reporter),
        configurations_(static_cast<uint32_t>(clocks.size()), reporter),
        authority_(clocks, reporter),
        digest_(static_cast<uint32_t>(clocks.size()), reporter),
        clocks_within_rho_(clocks_within_rho) {}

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
    if (clocks_within_rho_) authority_.AfterStep(at, replica, view);
    if (view.ready) digest_.AfterStep(at, replica, view);
  }

 private:
  RaftChecker raft_;
  ConfigurationChecker configurations_;
  AuthorityChecker authority_;
  DigestChecker digest_;
  bool clocks_within_rho_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_REPLICA_CHECKERS_H_
