// CheckerSuite: the one observer that passes what happens in a world to the checkers of safety.
//
// The first report decides the verdict, so the order matters. After a step of a replica the suite calls:
//
//   1. OperatorCheckers. They come first, because the step may fork the cell and so earn an excuse.
//   2. Checkers: the allowance for waits, then AfterReplicaStep.
//   3. ZooKeeperClients, then the programs' history if the cell is forked.
//   4. LeaseCheckers.
//   5. Unless a report was made: Disruptions, ResourceChecker, then CauseCheckers.
//   6. On the same condition, if the replica is ready: CellReplay. Before each entry it calls Checkers and CauseCheckers, and
//      after it Checkers, the programs' history, CauseCheckers and ModelChecker.
//   7. AddressChecker, if the plan changes or hides addresses.
//
// A step of a client gets Checkers, then 4, 5 and 7. A replica of a foreign cell gets 4, then the checkers of Raft for that cell.
#ifndef BRAMAH_SIM_RUN_CHECKS_SUITE_H_
#define BRAMAH_SIM_RUN_CHECKS_SUITE_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/causes/cause_checkers.h"
#include "sim/check/causes/resource_checker.h"
#include "sim/check/cell_replay.h"
#include "sim/check/checkers.h"
#include "sim/check/leases/lease_checkers.h"
#include "sim/check/model/model_checker.h"
#include "sim/check/raft/replica_checkers.h"
#include "sim/check/step.h"
#include "sim/run/checks/address_checker.h"
#include "sim/run/checks/disruptions.h"
#include "sim/run/checks/operator_checkers.h"
#include "sim/run/checks/settings.h"
#include "sim/run/checks/zookeeper_clients.h"
#include "sim/run/grants.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::sim {

class CheckerSuite final : public Observer {
 public:
  // Adds a state of the cell to the programs' history, with the command that has led to it, or an empty one.
  using RecordState = std::function<void(const cell::Cell&, const v1::Command&)>;

  // The arguments outlive the suite.
  CheckerSuite(const v1::Plan& plan, const RunOptions& options, Nodes& nodes);
  // Call it before the first event of `world`, which was made with this suite. `record` is empty if the plan has no programs.
  void Attach(World& world, RecordState record);
  // Makes the checks at the end of a run. Returns false if one has reached a limit.
  bool Finish();

  Checkers& checkers() { return checkers_; }
  Reporter* reporter() { return reporter_; }
  Grants& grants() { return grants_; }
  OperatorCheckers& operators() { return operators_; }
  // Returns the settings of the process's ZooKeeper client, or null if it has none.
  const ZkClientConfig* ZooKeeperConfigOf(ProcessId process) const;

  void Booted(Time at, ProcessId process) override;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Resumed(Time at, ProcessId process) override;
  void HaltedForGood(Time at, ProcessId process, HaltReason why, const std::string& detail) override;
  void ClockChanged(Time at, ProcessId process, const LocalClock& clock) override;
  void Garbled(Time at, ProcessId process) override;
  void Stepping(ProcessId process, const Node& node, const Input& input) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;

  void DiskOperation(Time at, ProcessId process, const FileOp& op) override;
  void SyncFailed(Time at, ProcessId process, FileId file) override;
  void DiskLost(Time at, ProcessId process) override;
  void DiskRotted(Time at, ProcessId process) override;
  void VolumeFilled(Time at, ProcessId process) override;
  void Restored(Time at, const cell::Cell& from) override;

  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) override;
  void MessageLeft(Time at, ProcessId process, const Claim& claim) override;
  void Fared(Time at, MessageId id, MessageFate fate) override;
  void Delivered(Time at, ProcessId from, ProcessId to, const Message& message) override;

  void Due(Time at, ProcessId process, const v1::Operation& operation, bool running) override;
  void Called(Time at, ProcessId process, const Call& call, std::string_view path) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Ordered(Time at, ProcessId process, const Application::Order& order) override;
  void Requested(Time at, const ResourceRequest& request, bool accepted) override;
  void Report(std::string_view checker, Time at, const std::string& message) override;

 private:
  // This state starts anew with its process.
  struct Started {
    std::optional<LeaseCheckers> leases;
    bool clock_doubted = false;
    bool in_service = false;  // It is a replica that has recovered.
  };

  ProcessName NameOf(ProcessId process) const;
  void CheckReplica(ProcessId process, const ProcessStep& step);
  void CheckClient(const ClientNode& node, const ProcessStep& step);
  void CheckCauses(ProcessId process, const ProcessStep& step);

  const RunOptions& options_;
  Nodes& nodes_;
  const CheckerSettings settings_;
  Checkers checkers_;
  Reporter* const reporter_;
  Grants grants_;
  OperatorCheckers operators_;
  CellReplay replay_{&settings_.limits};
  ModelChecker model_{&settings_.limits, reporter_};
  CauseCheckers causes_;
  ResourceChecker resources_{settings_.resources};
  ProcessName sender_;  // It has sent the message that was delivered last.

  // Attach sets the rest.
  World* world_ = nullptr;
  RecordState record_;
  bool restored_ = false;  // The programs' history has not seen the state of the latest restore yet.
  std::vector<Started> processes_;
  std::unique_ptr<ZooKeeperClients> zookeeper_;
  std::unique_ptr<Disruptions> disruptions_;
  std::unique_ptr<AddressChecker> addresses_;  // It is null unless the plan changes or hides addresses.
  std::unique_ptr<ReplicaCheckers> foreign_;   // It is null unless the plan has a foreign cell.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_SUITE_H_
