// raft.durable_before_ack: nothing that a replica has told others may depend on bytes that a crash can still take away. If the cell syncs
// its logs late, entries that were only written count, too, and whose machine then goes down counts as one whose disk is lost.
//
//   - a granted vote leaves when both slots hold it, an acknowledged append or snapshot when log, snapshot and term are on disk
//   - a leader counts its own vote and its own entries only when they are durable: what it commits is on a quorum of the disks
//   - what was told is still there after every recovery
//   - who lost his disk never acknowledges anything again: nobody takes him for the member that he was [D-31]
//
// Two more invariants rest on the same knowledge of the disks. They break at the mistake, several elections before Raft's five.
//
//   raft.electable   a leader commits only up to an entry of its own term, and then no replica that lacks the entry could
//                    win an election in its own configuration, even if all voters fell back to their durable logs. The second
//                    part is not judged if the plan's quorums may be disjoint: it would only restate their sizes at the first
//                    commit, and end the run before raft.leader_completeness can show a loss
//   raft.true_match  a follower has acknowledged its match index in the leader's term, and has that entry or a later term
#ifndef BRAMAH_SIM_CHECK_RAFT_DURABILITY_CHECKER_H_
#define BRAMAH_SIM_CHECK_RAFT_DURABILITY_CHECKER_H_

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/files.h"
#include "core/replica/view.h"
#include "sim/base/claim.h"
#include "sim/check/raft/durable_state.h"
#include "sim/check/raft/raft_checker.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class DurabilityChecker {
 public:
  // `raft` sees every step before this checker does, and knows the quorums.
  DurabilityChecker(uint32_t replicas, bool synced_late, const RaftChecker* raft, Reporter* reporter);

  // Precedes Carried. One crash must not be able to tear both slots of the vote.
  void CheckOrder(Time at, ReplicaId replica, const FileOp& op);
  void Carried(ReplicaId replica, const FileOp& op);
  void SyncFailed(ReplicaId replica, FileId file) { Of(replica).disk.DropUnsynced(file); }
  void Crashed(ReplicaId replica, bool machine);
  // What was on the disk still counts for what was committed with its help; what another one holds does not.
  void DiskLost(ReplicaId replica) { Of(replica).disk_lost = true; }
  // `rewritten`: lowest index whose entry this step replaced or removed in memory, none if none; `recovered`: the step ended a
  // recovery.
  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, LogIndex rewritten, bool recovered);
  void MessageLeft(Time at, ReplicaId from, const Claim& claim);
  // `leader` counts the log of `follower` up to `match`. AfterStep calls it for a view that shows match indexes.
  void Counted(Time at, ReplicaId leader, ReplicaId follower, LogIndex match);

 private:
  struct Replica {
    DurableState disk;
    // What was told to others.
    Term term;
    ReplicaId vote;       // in `term`, none if no vote was told
    LogIndex acked;       // highest index that was acknowledged and not replaced since
    EntryMark acked_mark;
    std::map<Term, LogIndex> acked_in;  // highest index that was acknowledged in each term
    // What the last step showed.
    replica::Role role = replica::Role::kFollower;
    Term seen_term;
    LogIndex commit;
    LogIndex durable;
    std::optional<v1::Configuration> configuration;  // none: all replicas vote
    LogIndex configured_at;
    std::vector<LogIndex> matches;  // as leader, by follower
    bool halted = false;
    bool disk_lost = false;
  };
  Replica& Of(ReplicaId replica) { return replicas_[replica.value() - 1]; }
  void Fail(Time at, ReplicaId replica, const std::string& what);

  void CheckDurable(Time at, ReplicaId replica, LogIndex index);
  void CheckRecovery(Time at, ReplicaId replica, const replica::ServerView& view);
  void CheckElected(Time at, ReplicaId replica, const replica::ServerView& view);
  void CheckCommit(Time at, ReplicaId replica, const replica::ServerView& view);
  void CheckElectable(Time at, ReplicaId leader, const replica::ServerView& view);
  bool CouldWin(ReplicaId candidate);
  std::pair<Term, LogIndex> DurableEnd(ReplicaId replica);
  void Told(Replica& replica, Term term);
  void OnVote(Time at, ReplicaId from, Term term);
  void OnAppend(Time at, ReplicaId from, Term term, LogIndex index);
  void OnSnapshot(Time at, ReplicaId from, Term term, LogIndex index);

  const RaftChecker* raft_;
  Reporter* reporter_;
  std::vector<Replica> replicas_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_DURABILITY_CHECKER_H_
