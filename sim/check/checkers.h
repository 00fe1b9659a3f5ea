// Checkers: watch a run from outside and report violations under stable ids. They see views and effects only, never decide
// anything, and are incremental: a step in which nothing changed costs next to nothing.
//
// Each incarnation of the cell has its own checkers of replicas and state. Those of clients go on across a restore.
//
// All times here are simulated real time unless they say local.
#ifndef BRAMAH_SIM_CHECK_CHECKERS_H_
#define BRAMAH_SIM_CHECK_CHECKERS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/client/client.h"
#include "core/replica/view.h"
#include "sim/app/resource.h"
#include "sim/base/claim.h"
#include "sim/base/decision.h"
#include "sim/base/local_clock.h"
#include "sim/check/applied_entry.h"
#include "sim/check/reporter.h"
#include "sim/check/violation.h"

namespace bramah::sim {

struct CheckContext {
  uint32_t replicas = 0;
  uint32_t clients = 0;
  std::vector<LocalClock> replica_clocks;  // by id - 1
  std::vector<LocalClock> client_clocks;   // by number - 1
  int64_t rho_ppm = 0;
  Duration chosen_lease = 0;               // the longest that any client chooses
  bool entries_apart = false;              // the history is judged once more without reads, which a wrong clock may excuse
  bool synced_late = false;                // replicas may confirm what is written and not synced
  bool has_operators = false;              // the cell is founded with a list of operators
  bool paranoid = false;                   // full re-checks at role changes, crashes and every 64th event
  std::vector<std::string> ignored;        // checkers whose reports do not count
  std::vector<std::string> refused_excuses;
  Quorums quorums = {};
};

class Checkers {
 public:
  explicit Checkers(const CheckContext& context);
  ~Checkers();

  // ---- what the world reports
  void ReplicaBooted(Time at, ReplicaId replica);
  // The process is gone with everything in memory; `machine`: unsynced writes may be gone too.
  void ReplicaCrashed(Time at, ReplicaId replica, bool machine);
  // After a crash: the disk is gone as well. What runs under this number from now on is another replica, and none of the cell.
  void DiskLost(ReplicaId replica);
  // A Request is given to a live replica; AfterReplicaStep of that step follows.
  void RequestArrived(ReplicaId replica, const v1::Request& request, ConnId conn = ConnId());
  // Before a step in which the replica may answer stale reads.
  void BeforeStaleReads(const replica::ServerView& view);
  // Before AfterReplicaStep, if a write waits: as WriteWaitChecker::Allow.
  void AllowWriteWait(Duration credit, bool busy);
  // After every Step of a live replica, before its effects are carried out.
  void AfterReplicaStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);
  // These two follow AfterReplicaStep.
  void BeforeEntry(const AppliedEntry& entry, const cell::Cell& cell);
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);
  // The disk under a replica carried out an operation (kSyncData, kSyncDir: completed; kWrite: in the page cache).
  void DiskOperation(Time at, ReplicaId replica, const FileOp& op);
  void SyncFailed(ReplicaId replica, FileId file);
  // A message of a replica leaves for the network; all its `after` were satisfied according to the world.
  void MessageLeft(Time at, ReplicaId from, const Claim& claim);
  void AfterClientStep(Time at, uint32_t client, const client::ClientView& view, const Effects& effects);
  // The same step, if that process runs a proxy. `view` has only a state, the proxy's cache, and the end of its cache lease.
  void AfterProxyStep(Time at, uint32_t client, const client::ClientView& view, const Input& input, const Effects& effects);
  // A client process ended or crashed: it believes nothing from now on.
  void ClientStopped(Time at, uint32_t client);
  // The application's calls and their answers: the history. `path` is the name the call's handle was opened with.
  void Called(Time at, uint32_t client, const Call& made, std::string_view path);
  void Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome);

  // The fenced resource judged a request.
  void Requested(Time at, const ResourceRequest& request, bool accepted);

  // Clocks that lie: from now on.
  void ReplicaClockChanged(ReplicaId replica, const LocalClock& clock);
  void ClientClockChanged(Time at, uint32_t client, const LocalClock& clock);

  // ---- restores
  // Before Restored: the replica will be a member of the next incarnation, and starts on an empty disk.
  void DiskEmptied(ReplicaId replica);
  // All replicas of the cell are stopped, and `founder` starts the next incarnation on a disk made by `ops`. If the cell was
  // `forked`, its history is judged now, and what remains of its sessions is not followed.
  void Restored(Time at, uint32_t incarnation, ReplicaId founder, const std::vector<FileOp>& ops, bool forked);

  // ---- what the run asks
  // For the checkers that the run holds itself.
  Reporter* reporter();
  // First violation so far, if any.
  const std::optional<Violation>& violation() const;
  // Records a violation found by the run itself: resource.bounded, core.check, liveness.*.
  void Report(std::string_view checker, Time at, std::string message, std::vector<Witness> witnesses = {});
  // Whether the session is of an incarnation that was forked when a restore replaced it.
  bool IsOfReplacedFork(SessionId session) const;
  // Recomputes the digest of a running replica from scratch, and checks its whole log and state.
  void Recheck(Time at, ReplicaId replica, const replica::ServerView& view);
  // End of the run: history checks (history.linearizable, history.reply, session.exactly_once over the whole history). Returns
  // false if a search limit was hit: the verdict is then inconclusive unless there is a violation.
  bool Finish(Time at);
  // After Finish: names of which only a part was judged, for too many Adds of unknown outcome.
  uint64_t sums_unjudged() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CHECKERS_H_
