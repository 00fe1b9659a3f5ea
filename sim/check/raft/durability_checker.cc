#include "sim/check/raft/durability_checker.h"

#include "absl/strings/str_cat.h"
#include "sim/base/decision.h"

namespace bramah::sim {

using replica::Role;
using replica::ServerView;

DurabilityChecker::DurabilityChecker(uint32_t replicas, bool synced_late, const RaftChecker* raft, Reporter* reporter)
    : raft_(raft), reporter_(reporter), replicas_(replicas) {
  for (Replica& replica : replicas_) replica.disk = DurableState(synced_late);
}

void DurabilityChecker::Fail(Time at, ReplicaId replica, const std::string& what) {
  reporter_->Report("raft.durable_before_ack", at, absl::StrCat("r", replica.value(), " ", what));
}

void DurabilityChecker::Carried(ReplicaId replica, const FileOp& op) {
  if (!Of(replica).disk_lost) Of(replica).disk.Carried(op);
}

void DurabilityChecker::Crashed(ReplicaId replica, bool machine) {
  Replica& own = Of(replica);
  if (machine) own.disk.MachineCrashed();
  own.role = Role::kFollower;
  own.commit = LogIndex();
  own.halted = false;
}

void DurabilityChecker::AfterStep(Time at, ReplicaId replica, const ServerView& view, LogIndex rewritten, bool recovered) {
  Replica& own = Of(replica);
  if (own.disk_lost) return;
  if (view.halted && !own.halted) own.disk.DropUnsynced();
  own.halted = view.halted;
  if (recovered) CheckRecovery(at, replica, view);
  if (rewritten && rewritten <= own.acked) {
    const ShadowLog& log = raft_->log(replica);
    own.acked = log.Holds(rewritten.Prev()) ? rewritten.Prev() : LogIndex();
    if (own.acked) own.acked_mark = log.At(own.acked);
  }
  if (view.role == Role::kLeader && (own.role != Role::kLeader || view.term != own.seen_term)) CheckElected(at, replica, view);
  if (view.role == Role::kLeader && view.commit > own.commit) CheckCommit(at, replica, view);
  if (view.configuration != nullptr && (view.configured_at != own.configured_at || view.term != own.seen_term)) {
    own.configured_at = view.configured_at;
    own.configuration = *view.configuration;
  }
  own.role = view.role;
  own.seen_term = view.term;
  own.commit = view.commit;
}

void DurabilityChecker::CheckRecovery(Time at, ReplicaId replica, const ServerView& view) {
  const Replica& own = Of(replica);
  if (view.term < own.term) {
    Fail(at, replica, absl::StrCat("recovered in term ", view.term.value(), "; it had answered in term ", own.term.value()));
  } else if (view.term == own.term && own.vote && view.vote != own.vote) {
    Fail(at, replica, absl::StrCat("lost its vote for r", own.vote.value(), " in term ", own.term.value()));
  }
  const ShadowLog& log = raft_->log(replica);
  if (own.acked <= log.base()) return;
  if (log.Holds(own.acked) && log.At(own.acked) == own.acked_mark) return;
  Fail(at, replica, absl::StrCat("recovered a log that ends at ", log.last().value(), " and lacks the entry of term ",
                                 own.acked_mark.term.value(), " at index ", own.acked.value(), ", which it had acknowledged"));
}

void DurabilityChecker::CheckElected(Time at, ReplicaId replica, const ServerView& view) {
  if (Of(replica).disk.HoldsVote(view.term, replica)) return;
  const bool by_others = MayDecide(view.configuration, static_cast<uint32_t>(replicas_.size()), [&](ReplicaId voter) {
    return voter != replica && raft_->VoteIn(view.term, voter) == replica;
  });
  if (by_others) return;
  Fail(at, replica, absl::StrCat("leads term ", view.term.value(), " by its own vote, which is not durable"));
}

void DurabilityChecker::CheckCommit(Time at, ReplicaId replica, const ServerView& view) {
  const ShadowLog& log = raft_->log(replica);
  if (!log.Holds(view.commit)) return;
  const auto covers = [&](ReplicaId id) { return Of(id).disk.Covers(view.commit, log.At(view.commit)); };
  const auto count = static_cast<uint32_t>(replicas_.size());
  // What is committed may change the members in the same step.
  const v1::Configuration& before = Of(replica).configuration;
  if (MayDecide(view.configuration, count, covers)) return;
  if (!before.members().empty() && MayDecide(&before, count, covers)) return;
  std::string disks;
  for (uint32_t id = 1; id <= count; ++id) {
    if (covers(ReplicaId(id))) absl::StrAppend(&disks, " r", id);
  }
  Fail(at, replica, absl::StrCat("committed index ", view.commit.value(), ", which is durable on too few disks:", disks));
}

void DurabilityChecker::MessageLeft(Time at, ReplicaId from, const Claim& claim) {
  if (Of(from).disk_lost) {
    const bool taken_back = claim.kind == Claim::kLog || claim.kind == Claim::kSnapshot;
    if (taken_back)
      Fail(at, from, "acknowledged entries on an empty disk, though the cell has the id of its lost disk on record");
    return;
  }
  switch (claim.kind) {
    case Claim::kNone:
      return;
    case Claim::kVote:
      return OnVote(at, from, claim.term);
    case Claim::kLog:
      return OnAppend(at, from, claim.term, claim.index);
    case Claim::kSnapshot:
      return OnSnapshot(at, from, claim.term, claim.index);
  }
}

void DurabilityChecker::Told(Replica& replica, Term term) {
  if (term <= replica.term) return;
  replica.term = term;
  replica.vote = ReplicaId();
}

void DurabilityChecker::OnVote(Time at, ReplicaId from, Term term) {
  Replica& own = Of(from);
  const ReplicaId vote = raft_->VoteIn(term, from);
  if (!(raft_->Remembers(term) ? own.disk.HoldsVote(term, vote) : own.disk.HoldsTerm(term))) {
    Fail(at, from, absl::StrCat("notified r", vote.value(), " of its vote in term ", term.value(), ", which is not durable"));
  }
  Told(own, term);
  if (term == own.term) own.vote = vote;
}

void DurabilityChecker::OnAppend(Time at, ReplicaId from, Term term, LogIndex index) {
  Replica& own = Of(from);
  if (!own.disk.HoldsTerm(term))
    Fail(at, from, absl::StrCat("acknowledged an append of term ", term.value(), ", which is not durable"));
  Told(own, term);
  const ShadowLog& log = raft_->log(from);
  if (index <= log.base()) {
    // Likewise if the entry was replaced, and then all of the log by a snapshot.
    if (index && term >= own.seen_term && !own.disk.Covers(index)) {
      Fail(at, from, absl::StrCat("acknowledged index ", index.value(), " after a snapshot that is not durable"));
    }
    return;
  }
  // A leader of a later term replaced the entry while the answer waited for the disk: it goes to a leader that is deposed.
  if (!log.Holds(index) || log.At(index).term > term) return;
  if (!own.disk.Covers(index, log.At(index))) {
    Fail(at, from,
         absl::StrCat("acknowledged index ", index.value(), " of term ", log.At(index).term.value(), ", which is not durable"));
  }
  if (index < own.acked) return;
  own.acked = index;
  own.acked_mark = log.At(index);
}

void DurabilityChecker::OnSnapshot(Time at, ReplicaId from, Term term, LogIndex index) {
  Replica& own = Of(from);
  if (!own.disk.HoldsTerm(term))
    Fail(at, from, absl::StrCat("acknowledged a snapshot in term ", term.value(), ", which is not durable"));
  Told(own, term);
  if (own.disk.Covers(index)) return;
  Fail(at, from, absl::StrCat("acknowledged the snapshot at index ", index.value(), ", which is not durable"));
}

}  // namespace bramah::sim
