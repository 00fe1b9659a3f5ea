// CauseCheckers owns and calls the checkers of causes. Each of those demands a cause for something that went wrong or did not
// happen: a lost session, a lost lock, a refusal, or a feature that stayed idle. CheckerSuite tells this class what happens in
// the cell under test, and this class passes it on in the order that the checkers need.
//
// To add a checker:
//   1. Give it a field. A checker of the whole cell is a field of this class. A checker of one process is a field of
//      ProcessCheckers in cause_checkers.cc, is constructed in NewProcessCheckers, and starts anew after each crash.
//   2. Call it from AfterReplicaStep, AfterClientStep, BeforeEntry, AfterEntry or Answered.
//   3. Add what it needs from the plan to CauseSettings.
//
// The class has three small rules of its own:
//   cause.limit    The number of sessions explains the longest lease that a replica allows [D-25, D-120].
//                  Broken by: a cell with one session and leases of 12 s allows leases of 60 s.
//                  Only a bound that is longer than all earlier ones is checked.
//   cache.premise  An Open yields a handle with the rights and the lock-delay that it asked for, also if the library reuses a
//                  handle that it has kept [C-48].
//                  Broken by: a client closes a read-only handle, opens the node for writing, and gets the old handle.
//                  Not judged if the cell no longer has the handle.
//   cause.lock     A Release fails with LOCK_NOT_HELD only if the cell does not count the handle as a holder.
//                  Broken by: a client acquires a lock, and its library refuses the Release by itself.
//                  Only a lock whose grant the application has seen is checked.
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

// Times are real unless they are called local. Replicas and clients are numbered from 1, and proxies are the first clients.
class CauseCheckers {
 public:
  // `settings`, `replay` and `reporter` must outlive the object.
  CauseCheckers(const CauseSettings* settings, const CellReplay* replay, const LastDisruption& disrupted, Reporter* reporter);
  ~CauseCheckers();

  // ---- What the world does to a process.

  void ReplicaBooted(Time at, uint32_t replica) { sessions_.ReplicaBooted(at, replica); }
  // The process has lost its memory, so its checkers start anew.
  void Crashed(ProcessName process);
  // The process goes on after a pause, or after it has waited for its processor.
  void Resumed(ProcessName process);
  // Inputs were waiting for the replica's processor during the step that AfterReplicaStep gets next.
  void Busy(ProcessName replica);
  // A fault has garbled the input of the process's next step.
  void Garbled(ProcessName process);
  // Call these two before the step that takes the message. `view` is the replica's state before that step.
  void DeliveredToReplica(const replica::ServerView& view, const Message& message);
  void DeliveredToClient(Time at, uint32_t client, const Message& message);

  // ---- Steps and entries.

  void AfterReplicaStep(const ProcessStep& step);
  // Call these two after AfterReplicaStep, for each entry that the replica is the first to apply. `cell` is the state before the
  // entry and after it, respectively.
  void BeforeEntry(const ProcessStep& step, const AppliedEntry& entry, const cell::Cell& cell);
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);
  // Takes the steps of proxies too.
  void AfterClientStep(const ProcessStep& step);

  // ---- What applications do.

  // The client begins a round of automatic replacement, in which it can reach these `spares`.
  void ReplacementBegins(Time at, ProcessName client, std::vector<v1::Member> spares);
  // The application makes a call. Call it before the step that takes the call.
  void Called(uint32_t client, Time local, const Call& call) { requests_.Called(client, local, call); }
  // The application gets the outcome of a call.
  void Answered(Time at, ProcessName client, CallId call, const v1::Outcome& outcome);

  // Returns by how much the replica may postpone the expiry of a native session whose lease began at the local time `since`.
  Duration CreditSince(ProcessName replica, Time since);

 private:
  struct ProcessCheckers;

  // Returns the checkers of a process that has just started.
  ProcessCheckers NewProcessCheckers() const;
  ProcessCheckers& CheckersOf(ProcessName process);

  // Passes each change that the entry has made to a node to the checkers of invalidations and events.
  void CheckNodeChanges(const AppliedEntry& entry, const cell::Cell& cell);
  // Passes the outcome of `command` to the rule about that kind of call, if there is one.
  void CheckOutcome(Time at, uint32_t client, const v1::Command& command, const v1::Outcome& outcome);

  // These three functions check the class's own rules.
  void CheckLongestLease(const ProcessStep& step);
  void CheckHandleOptions(Time at, uint32_t client, const v1::Command& open, const v1::Outcome& outcome);
  void CheckLockNotHeld(Time at, uint32_t client, const v1::Outcome& outcome);

  // These two functions show RefusalChecker a state that may have caused a refusal, and that it would not see otherwise.
  void CollectCausesFromBacklog(const replica::ServerView& view);
  void CollectCausesFromReplay(const ProcessStep& step);

  const CauseSettings* settings_;
  const CellReplay* replay_;
  LastDisruption disrupted_;
  Reporter* reporter_;
  ClientRequests requests_;  // What the applications have asked for. Several checkers read this record.

  // The checkers of the whole cell.
  SessionLossChecker sessions_;
  LockLossChecker locks_;
  RefusalChecker refusals_;
  // The checkers of each process. The replicas precede the clients.
  std::vector<ProcessCheckers> processes_;

  NodeChanges changes_;               // Finds what each entry does to the nodes.
  Epoch latest_epoch_;                // The epoch of the latest master.
  bool step_has_entry_ = false;       // BeforeEntry has been called for the present step.
  size_t sessions_before_entry_ = 0;  // The number of sessions before the present entry.
  size_t most_sessions_ = 0;          // The largest number of sessions that the cell has had at once.
  Duration longest_lease_ = 0;        // The largest bound on leases that any replica has had.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CAUSE_CHECKERS_H_
