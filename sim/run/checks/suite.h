// CheckerSuite is the one observer that passes what happens in a world to the checkers of safety.
//
// The order of the calls matters, because the first report decides the verdict. After a step of a replica the suite calls:
//
//   1. OperatorCheckers. These checkers come first, because the step may fork the cell and so earn an excuse.
//   2. Checkers: AllowWriteWait if a write is waiting, then AfterReplicaStep.
//   3. ZooKeeperClients. The state then goes to the programs' history if the cell is forked or has just been restored.
//   4. LeaseCheckers and DisplacementChecker.
//   5. Unless a violation has been found: Disruptions, ResourceChecker, then CauseCheckers.
//   6. Together with 5, if the replica is ready: CellReplay. Before each entry it calls Checkers, CauseCheckers and ModelChecker.
//      After each entry it calls Checkers, the programs' history, CauseCheckers and ModelChecker.
//   7. AddressChecker, if the plan changes or hides addresses.
//   8. HolderChecker, then LoadChecker.
//   9. Trials, if the plan has `maintenance`.
//
// After a step of a client the suite calls Checkers, then 4, 5 without ResourceChecker, 7 and HolderChecker. After a step of a
// replica of a foreign cell it calls 4, then that cell's checkers of Raft. After a step of a copy it calls 4 and 7.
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
#include "sim/check/operator/displacement_checker.h"
#include "sim/check/operator/rollback_checker.h"
#include "sim/check/raft/replica_checkers.h"
#include "sim/check/step.h"
#include "sim/run/checks/address_checker.h"
#include "sim/run/checks/disruptions.h"
#include "sim/run/checks/holder_checker.h"
#include "sim/run/checks/load_checker.h"
#include "sim/run/checks/operator_checkers.h"
#include "sim/run/checks/original_checker.h"
#include "sim/run/checks/settings.h"
#include "sim/run/checks/zookeeper_clients.h"
#include "sim/run/grants.h"
#include "sim/run/nodes.h"
#include "sim/run/trials/trials.h"
#include "sim/world/world.h"

namespace bramah::sim {

class CheckerSuite final : public Observer {
 public:
  // Adds a state of the cell to the programs' history, with the command that has led to it. The command is empty if the state
  // does not come from the replay of an entry.
  using RecordState = std::function<void(const cell::Cell&, const v1::Command&)>;

  // The arguments outlive the suite.
  CheckerSuite(const v1::Plan& plan, const RunOptions& options, Nodes& nodes);
  // Creates the checkers that need the world. Call this before the first event of `world`, which was made with this suite as its
  // observer. `record` is empty if the plan has no programs.
  void Attach(World& world, RecordState record);
  // Makes the checks at the end of a run. Returns false if a check has reached its limit, so that the run is inconclusive.
  bool Finish();
  // Returns the probes that trials have reached.
  Probes probes() const { return trials_ == nullptr ? Probes() : trials_->probes(); }

  Checkers& checkers() { return checkers_; }
  Reporter* reporter() { return reporter_; }
  Grants& grants() { return grants_; }
  OperatorCheckers& operators() { return operators_; }
  // Returns the settings of the process's ZooKeeper client, or null if it has none.
  const ZkClientConfig* ZooKeeperConfigOf(ProcessId process) const;

  // ---- the notifications of the world, which sim/world/observer.h describes
  void Booted(Time at, ProcessId process) override;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Resumed(Time at, ProcessId process) override;
  void HaltedForGood(Time at, ProcessId process, HaltReason why, const std::string& detail) override;
  void ClockChanged(Time at, ProcessId process, const LocalClock& clock) override;
  void Garbled(Time at, ProcessId process) override;
  void Stepping(ProcessId process, const Node& node, const Input& input) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;

  void Struck(Time at, const Strike& strike) override;
  void FaultEnded(Time at, const Strike& strike) override;
  void Lifted(Time at) override;

  void DiskOperation(Time at, ProcessId process, const FileOp& op) override;
  void SyncFailed(Time at, ProcessId process, FileId file) override;
  void DiskLost(Time at, ProcessId process) override;
  void DiskRotted(Time at, ProcessId process) override;
  void VolumeFilled(Time at, ProcessId process) override;
  void FileMissed(Time at, ProcessId process, const FileOp& op) override;
  void Restored(Time at, const cell::Cell& from) override;

  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) override;
  void Queued(Time at, ProcessId from, ProcessId to, const QueuedMessage& message) override;
  void MessageLeft(Time at, ProcessId process, const Claim& claim) override;
  void Fared(Time at, MessageId id, MessageFate fate) override;
  void Delivered(Time at, ProcessId from, ProcessId to, const Message& message) override;

  void Due(Time at, ProcessId process, const v1::Operation& operation, bool running) override;
  void Called(Time at, ProcessId process, const Call& call, std::string_view path) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Ordered(Time at, ProcessId process, const Application::Order& order) override;
  void ServiceDid(Time at, ProcessId process, const std::string& what) override;
  void Requested(Time at, const ResourceRequest& request, bool accepted) override;
  void Report(std::string_view checker, Time at, const std::string& message) override;

 private:
  // What the suite keeps for each process.
  struct ProcessState {
    std::optional<LeaseCheckers> leases;  // Created anew whenever the process boots.
    std::optional<DisplacementChecker> displacement;  // The same, for a replica or a copy.
    bool clock_doubted = false;           // The process has been told since it booted that its clock is unreliable.
    bool in_service = false;              // The process is a replica that was ready after its latest step.
  };

  // Returns the name by which checkers know the process.
  ProcessName NameOf(ProcessId process) const;
  bool HasForeignCheckers(ProcessName name) const { return name.kind == ProcessName::kForeign && foreign_ != nullptr; }
  // Makes the calls 1 to 3 of the list above.
  void CheckReplica(ProcessId process, const ProcessStep& step);
  // Grants or revokes the excuse of a client whose session belongs to a fork that a restore has replaced.
  void ExcuseSessionOfFork(Time at, uint32_t client, const client::ClientView& view);
  // Passes the step of a client to Checkers, and once more for the cache of its proxy if it runs one.
  void CheckClient(const ClientNode& node, const ProcessStep& step);
  // Makes the calls 5 and 6.
  void CheckCauses(ProcessId process, const ProcessStep& step);
  // Makes the calls 6, for the entries that CellReplay takes from this step.
  void ReplayEntries(const ProcessStep& step);
  // Tells Disruptions and CauseCheckers that the process goes on after a pause, or after it has waited for its processor.
  void NoteStall(Time at, ProcessId process);

  const RunOptions& options_;
  Nodes& nodes_;
  const CheckerSettings settings_;
  Checkers checkers_;
  Reporter* const reporter_;  // Owned by `checkers_`. All checkers of the run report here.
  Grants grants_;             // Grants and revokes the excuses of `reporter_`.
  OperatorCheckers operators_;
  CellReplay replay_{&settings_.limits};
  ModelChecker model_{&settings_.limits, reporter_};  // Called only if `settings_.has_model`.
  CauseCheckers causes_;
  ResourceChecker resources_{settings_.resources};
  ProcessName sender_;     // The sender of the message that was delivered last.
  bool restored_ = false;  // The programs' history has not seen the state of the latest restore yet.

  // Attach sets the following fields.
  World* world_ = nullptr;
  RecordState record_;
  std::vector<ProcessState> processes_;  // Indexed by ProcessId.
  std::unique_ptr<ZooKeeperClients> zookeeper_;
  std::unique_ptr<Disruptions> disruptions_;
  OriginalChecker original_{reporter_};
  RollbackChecker rollbacks_;
  std::unique_ptr<AddressChecker> addresses_;  // Null unless the plan changes or hides addresses.
  std::unique_ptr<HolderChecker> holders_;
  std::unique_ptr<LoadChecker> load_;
  std::unique_ptr<Trials> trials_;            // Null unless the plan has `maintenance`.
  std::unique_ptr<ReplicaCheckers> foreign_;  // The checkers of Raft for a foreign cell. Null for none, and for a copy.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_SUITE_H_
