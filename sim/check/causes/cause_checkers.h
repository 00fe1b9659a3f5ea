// CauseCheckers: checks that each lost session, lost lock, refusal and idle feature has a cause that the world knows. It passes
// what happens in the cell under test to the checkers of this package, in the order that they need.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CAUSE_CHECKERS_H_
#define BRAMAH_SIM_CHECK_CAUSES_CAUSE_CHECKERS_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/causes/lock_loss_checker.h"
#include "sim/check/causes/node_changes.h"
#include "sim/check/causes/refusal_checker.h"
#include "sim/check/causes/session_loss_checker.h"
#include "sim/check/cell_replay.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Times are real unless they are called local.
class CauseCheckers {
 public:
  // The three pointers outlive it.
  CauseCheckers(const CauseSettings* settings, const CellReplay* replay, const LastDisruption& disrupted, Reporter* reporter);
  ~CauseCheckers();

  void ReplicaBooted(Time at, uint32_t replica) { sessions_.ReplicaBooted(at, replica); }
  void Crashed(ProcessName process);
  // The process goes on after a pause, or after it has waited for its processor.
  void Resumed(ProcessName process);
  // Inputs wait for the replica's processor during its next step.
  void Busy(ProcessName replica);
  // Returns by how much the replica may postpone the expiry of a native session whose lease began at the local time `since`.
  Duration CreditSince(ProcessName replica, Time since);
  // The input of the process's next step is garbled.
  void Garbled(ProcessName process);
  // These two precede the step that takes the message. `view` is the replica's state before that step.
  void DeliveredToReplica(const replica::ServerView& view, const Message& message);
  void DeliveredToClient(Time at, uint32_t client, const Message& message);

  void AfterReplicaStep(const ProcessStep& step);
  // These two follow AfterReplicaStep, for each entry that the replica is the first to apply.
  void BeforeEntry(const ProcessStep& step, const AppliedEntry& entry, const cell::Cell& cell);
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);
  void AfterClientStep(const ProcessStep& step);

  // The client begins a round of automatic replacement, in which it can reach these `spares`.
  void ReplacementBegins(Time at, ProcessName client, std::vector<v1::Member> spares);
  void Called(uint32_t client, Time local, const Call& call) { requests_.Called(client, local, call); }
  void Answered(Time at, ProcessName client, CallId call, const v1::Outcome& outcome);

 private:
  struct OfProcess;

  OfProcess Fresh() const;
  OfProcess& Of(ProcessName process);
  void CheckOpened(Time at, uint32_t client, CallId call, const v1::Outcome& outcome);
  void CheckNotHeld(Time at, uint32_t client, const v1::Outcome& outcome);
  void CheckLeaseLength(const ProcessStep& step);
  void CollectFromBacklog(const replica::ServerView& view);
  void CollectFromNewest(const ProcessStep& step);

  const CauseSettings* settings_;
  const CellReplay* replay_;
  LastDisruption disrupted_;
  Reporter* reporter_;
  ClientRequests requests_;
  SessionLossChecker sessions_;
  LockLossChecker locks_;
  RefusalChecker refusals_;
  NodeChanges changes_;
  Epoch epoch_;                       // That of the latest master.
  std::vector<OfProcess> processes_;  // The replicas precede the clients.
  bool step_has_entry_ = false;       // The present step has had a BeforeEntry.
  size_t sessions_before_entry_ = 0;
  size_t most_sessions_ = 0;    // The log has had so many at once.
  Duration longest_lease_ = 0;  // The longest that a replica has claimed, and that was judged.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CAUSE_CHECKERS_H_
