// OperatorCheckers: follows the cells of a run through founding, mistakes and restores. It holds the checkers of what operators
// do.
#ifndef BRAMAH_SIM_RUN_CHECKS_OPERATOR_CHECKERS_H_
#define BRAMAH_SIM_RUN_CHECKS_OPERATOR_CHECKERS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/backup/backup.h"
#include "sim/check/checkers.h"
#include "sim/check/operator/lineage_checker.h"
#include "sim/check/operator/mistake_checker.h"
#include "sim/check/operator/order_checker.h"
#include "sim/check/operator/rejoin_checker.h"
#include "sim/check/operator/replacement_checker.h"
#include "sim/check/raft/change_checker.h"
#include "sim/check/raft/traffic_checker.h"
#include "sim/check/step.h"
#include "sim/run/checks/settings.h"
#include "sim/run/grants.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::sim {

class OperatorCheckers {
 public:
  using Timeline = std::function<void(Time, const std::string&)>;

  // The arguments outlive it. `timeline` may be empty.
  OperatorCheckers(const OperatorSettings& settings, Nodes& nodes, Checkers& checkers, Grants& grants, const Timeline& timeline);

  // ---- what the world reports
  void Booted(Time at, ReplicaId replica);
  void Crashed(ReplicaId replica) { mistakes_.Crashed(replica); }
  void Delivered(Time at, ReplicaId from, ReplicaId to, const Message& message);
  // Takes a step of a replica before the other checkers do, because it may fork the cell.
  void AfterStep(const ProcessStep& step);
  void MessageLeft(Time at, ReplicaId replica, const Claim& claim);
  void Answered(Time at, ProcessId client, const v1::Outcome& outcome);
  void Ordered(Time at, ProcessId client, const Application::Order& order);
  // A backup has ended. `saved` is null unless `code` is OK.
  void BackedUp(Time at, ProcessId client, Time began, v1::Code code, const backup::Backup* saved);
  // All faults have ended.
  void Lifted();

  // ---- what the operator does
  void MistakeMade(ProcessId replica, MistakeChecker::Mistake mistake) { mistakes_.Made(ReplicaId(replica + 1), mistake); }
  // A pod has compared its status with another replica's, and is to take the id `chosen`.
  void RejoinPlanned(Time at, const v1::StatusReply& own, const v1::StatusReply& other, std::optional<uint32_t> chosen) {
    CheckRejoin(at, members(), own, other, chosen, *checkers_.reporter());
  }
  void RejoinPlannedAfterHalt(Time at, uint32_t id, HaltReason why, const v1::StatusReply& other,
                              std::optional<uint32_t> chosen) {
    CheckRejoinAfterHalt(at, id, why, other, chosen, *checkers_.reporter());
  }
  // All replicas of the cell have been stopped, and `from` becomes the next cell, on a disk made by `ops`.
  void Restored(Time at, const backup::Backup& from, const backup::Founder& founder, const std::vector<FileOp>& ops,
                bool at_once);

  // Faults have ended so long ago that every replica has met the others.
  void CheckMistakes(Time at, const World& world);

  bool forked() const { return mistakes_.forked(); }
  // Returns the latest configuration that the present cell has committed. It has no members if there is none.
  const v1::Configuration& members() const { return orders_->committed(); }

 private:
  void ExcuseFork(Time at);
  // Returns null if the incarnation was forked when a restore replaced it.
  OrderChecker* OrdersOf(uint32_t incarnation);

  const OperatorSettings& settings_;
  Nodes& nodes_;
  Checkers& checkers_;
  Grants& grants_;
  const Timeline& timeline_;
  bool excused_ = false;  // The fork of the present cell has been excused.
  MistakeChecker mistakes_;
  ChangeChecker changes_;
  LineageChecker lineage_;
  std::unique_ptr<OrderChecker> orders_;  // This checks the commands to the present cell.
  // Each former incarnation has one, which is null if it was forked.
  std::map<uint32_t, std::unique_ptr<OrderChecker>> former_orders_;
  std::optional<TrafficChecker> traffic_;           // It is absent while messages may be lost or overtaken.
  std::optional<ReplacementChecker> replacements_;  // It is present while only watchers change the members.
  std::map<SessionId, std::string> principals_;
  std::map<ProcessId, SessionId> sessions_;  // The latest session of each client.
  uint32_t incarnation_ = 1;
  std::map<Time, uint32_t> replaced_at_;  // The former incarnations, by when a restore replaced them.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_OPERATOR_CHECKERS_H_
