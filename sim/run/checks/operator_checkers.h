// OperatorCheckers owns the checkers of what operators do: founding a cell, changing its members, giving it commands, making
// mistakes, and restoring it from a backup. It passes events to those checkers, and tells them when a restore replaces the cell
// with its next incarnation. The rules are in the checkers' own headers; this class has none.
//
// A mistake that no replica could detect may fork the cell, so that two sets of replicas go on with different logs. This class
// then has the excuse undetectable_mistake granted. A command or a backup is not judged for operator.done if it went to a forked
// cell that a restore has replaced since.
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
  // Receives a line for the timeline of the run.
  using Timeline = std::function<void(Time, const std::string&)>;

  // The arguments outlive this object. `timeline` may be empty.
  OperatorCheckers(const OperatorSettings& settings, Nodes& nodes, Checkers& checkers, Grants& grants, const Timeline& timeline);

  // ---- what the world reports; see sim/world/observer.h
  void Booted(Time at, ReplicaId replica);
  void Crashed(ReplicaId replica) { mistakes_.Crashed(replica); }
  void Delivered(Time at, ReplicaId from, ReplicaId to, const Message& message);
  // Call this before other checkers see the replica's step, because the step may fork the cell and so earn an excuse.
  void AfterStep(const ProcessStep& step);
  void MessageLeft(Time at, ReplicaId replica, const Claim& claim);
  void Answered(Time at, ProcessId client, const v1::Outcome& outcome);
  void Ordered(Time at, ProcessId client, const Application::Order& order);
  // A backup that the client started at `began` has ended. `saved` is null unless `code` is OK.
  void BackedUp(Time at, ProcessId client, Time began, v1::Code code, const backup::Backup* saved);
  // All faults have ended.
  void Lifted();

  // ---- what the operator does
  void MistakeMade(ProcessId replica, MistakeChecker::Mistake mistake) { mistakes_.Made(ReplicaId(replica + 1), mistake); }
  // A pod has compared its status with another replica's. `chosen` is the id that it is to take, or empty if it stays as it is.
  void RejoinPlanned(Time at, const v1::StatusReply& own, const v1::StatusReply& other, std::optional<uint32_t> chosen) {
    CheckRejoin(at, members(), own, other, chosen, *checkers_.reporter());
  }
  // A pod whose replica `id` has halted has made the same decision.
  void RejoinPlannedAfterHalt(Time at, uint32_t id, HaltReason why, const v1::StatusReply& other,
                              std::optional<uint32_t> chosen) {
    CheckRejoinAfterHalt(at, id, why, other, chosen, *checkers_.reporter());
  }
  // All replicas of the cell have been stopped, and `from` becomes the next cell, on a disk made by `ops`. A founder without a
  // wait opens at once. `is_complete`: the operator was told that `from` has every acknowledged write.
  void Restored(Time at, const backup::Backup& from, const backup::Founder& founder, const std::vector<FileOp>& ops,
                bool is_complete);

  // Checks that the replicas have detected the mistakes of which they have evidence. Call this when faults have ended so long ago
  // that every replica has met the others.
  void CheckMistakes(Time at, const World& world);

  // Returns true if a mistake has forked the present cell.
  bool forked() const { return mistakes_.forked(); }
  // Returns true if that has happened to any incarnation.
  bool has_forked() const { return has_forked_; }
  // Returns the latest configuration that the present cell has committed. The result has no members if there is none.
  const v1::Configuration& members() const { return orders_->committed(); }

 private:
  // Has the excuse granted if the present cell is forked, once for each incarnation.
  void ExcuseFork(Time at);
  // Returns the checker of the commands to this incarnation. Null if the incarnation was forked when a restore replaced it.
  OrderChecker* OrdersOf(uint32_t incarnation);

  const OperatorSettings& settings_;
  Nodes& nodes_;
  Checkers& checkers_;
  Grants& grants_;
  const Timeline& timeline_;
  bool excused_ = false;  // The fork of the present cell has been excused.
  bool has_forked_ = false;
  MistakeChecker mistakes_;
  ChangeChecker changes_;
  LineageChecker lineage_;
  std::unique_ptr<OrderChecker> orders_;  // The checker of the commands to the present cell.
  // The checkers of the commands to former cells, by incarnation. An entry is null if its cell was forked.
  std::map<uint32_t, std::unique_ptr<OrderChecker>> former_orders_;
  // Present only when faults have ended in a plan with a bandwidth limit. Otherwise messages may be lost or overtaken.
  std::optional<TrafficChecker> traffic_;
  // Present in a plan in which watchers replace dead members, until an operator's maintenance begins to change the members.
  std::optional<ReplacementChecker> replacements_;
  std::map<SessionId, std::string> principals_;  // The principal of each session that a response has named.
  std::map<ProcessId, SessionId> sessions_;      // The latest session of each client.
  uint32_t incarnation_ = 1;                     // The incarnation of the present cell.
  std::map<Time, uint32_t> replaced_at_;         // The former incarnations, by the time at which a restore replaced them.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_OPERATOR_CHECKERS_H_
