// ZooKeeperClients: the part of a run that concerns the ZooKeeper clients of its plan: their settings and their checker.
#ifndef BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_CLIENTS_H_
#define BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_CLIENTS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/checks/late_frames.h"
#include "sim/run/checks/zookeeper_port_checker.h"
#include "sim/run/grants.h"
#include "sim/world/world.h"
#include "sim/zk/checker.h"
#include "sim/zk/session.h"

namespace bramah::sim {

class ZooKeeperClients {
 public:
  // The arguments outlive this object. `observed` says whether somebody wants to hear what the clients do.
  ZooKeeperClients(const v1::Plan& plan, World& world, Reporter* reporter, Grants* grants, bool observed);

  // Returns the settings of client M of "cM", or null if the plan has no ZooKeeper operation for it.
  const ZkClientConfig* ConfigOf(uint32_t client) const;
  // A cell that is restored from this state takes the place of the former one.
  void Restored(const cell::Cell& from);
  void BeforeStep(Time at) { late_frames_.Advance(at); }
  // Call it after each step of a replica.
  void AfterStep(const ProcessStep& step);
  ZkChecker& checker() { return checker_; }

 private:
  ZkChecker checker_;
  LateFrames late_frames_;
  std::vector<ZooKeeperPortChecker> ports_;  // Each replica has one.
  std::map<uint32_t, ZkClientConfig> configs_;
  LogIndex applied_;  // The last entry that any replica has applied.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_CLIENTS_H_
