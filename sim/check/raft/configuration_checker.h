// raft.configuration: the members that a replica goes by are those that its log names last, committed or not [Diss §4.1].
#ifndef BRAMAH_SIM_CHECK_RAFT_CONFIGURATION_CHECKER_H_
#define BRAMAH_SIM_CHECK_RAFT_CONFIGURATION_CHECKER_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/replica/view.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ConfigurationChecker {
 public:
  ConfigurationChecker(uint32_t replicas, Reporter* reporter) : reporter_(reporter), seen_(replicas) {}

  void Booted(ReplicaId replica) { seen_[replica.value() - 1] = Seen(); }
  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view);

 private:
  struct Seen {
    bool any = false;
    std::map<LogIndex, uint64_t> named;  // hashes of the configurations in its log
    LogIndex commit;
  };

  Reporter* reporter_;
  std::vector<Seen> seen_;
  std::map<LogIndex, uint64_t> committed_;  // for logs that begin behind them
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_CONFIGURATION_CHECKER_H_
