#include "sim/check/raft/durability_checker.h"

#include <algorithm>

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
  reporter_->Report("raft.durable_before_ack", at, absl::StrCat("r", replica.value(), " ", what),
                    {Subject::Replica(replica.value())});
}

void DurabilityChecker::CheckOrder(Time at, ReplicaId replica, const FileOp& op) {
  if (!Of(replica).disk.RisksBothVotes(op)) return;
  if (Of(replica).disk_lost) return reporter_->NotJudged("raft.durable_before_ack", "the files of a lost disk are not followed");
  Fail(at, replica, "writes one slot of its vote before it has synced the other");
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
  if (std::exchange(own.durable, view.durable) != view.durable && view.ready) CheckDurable(at, replica, view.durable);
  const bool leads = view.role == Role::kLeader;
  if (leads && (own.role != Role::kLeader || view.term != own.seen_term)) {
    own.matches.assign(replicas_.size(), LogIndex());
    CheckElected(at, replica, view);
  }
  own.seen_term = view.term;
  for (uint32_t id = 1; leads && id <= replicas_.size(); ++id) {
    const LogIndex match = view.MatchOf(ReplicaId(id));
    if (std::exchange(own.matches[id - 1], match) != match && match) Counted(at, replica, ReplicaId(id), match);
  }
  if (leads && view.commit > own.commit && raft_->log(replica).Holds(view.commit)) {
    CheckCommit(at, replica, view);
    CheckElectable(at, replica, view);
  }
  const bool replaced = recovered || (view.changed_from && view.changed_from <= view.configured_at.Next());
  if (view.ready && view.configuration != nullptr && (view.configured_at != own.configured_at || replaced)) {
    own.configured_at = view.configured_at;
    own.configuration = *view.configuration;
  }
  own.role = view.role;
  own.commit = view.commit;
}

// Commits, snapshots, eviction and the evidence against stale directories all rest on this index.
void DurabilityChecker::CheckDurable(Time at, ReplicaId replica, LogIndex index) {
  const ShadowLog& log = raft_->log(replica);
  if (!log.Holds(index)) return;
  reporter_->Judged("raft.durable_before_ack");
  if (Of(replica).disk.Covers(index, log.At(index))) return;
  Fail(at, replica, absl::StrCat("takes index ", index.value(), " for durable, but its disk lacks that entry"));
}

void DurabilityChecker::CheckRecovery(Time at, ReplicaId replica, const ServerView& view) {
  const Replica& own = Of(replica);
  reporter_->Judged("raft.durable_before_ack");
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
  const auto count = static_cast<uint32_t>(replicas_.size());
  const bool by_others = MayDecide(view.configuration, count, raft_->quorums().election, [&](ReplicaId voter) {
    return voter != replica && raft_->VoteIn(view.term, voter) == replica;
  });
  if (by_others) return;
  Fail(at, replica, absl::StrCat("leads term ", view.term.value(), " by its own vote, which is not durable"));
}

void DurabilityChecker::CheckCommit(Time at, ReplicaId replica, const ServerView& view) {
  const ShadowLog& log = raft_->log(replica);
  const auto covers = [&](ReplicaId id) { return Of(id).disk.Covers(view.commit, log.At(view.commit)); };
  const auto count = static_cast<uint32_t>(replicas_.size());
  // What is committed may change the members in the same step.
  const std::optional<v1::Configuration>& before = Of(replica).configuration;
  if (MayDecide(view.configuration, count, raft_->quorums().commit, covers)) return;
  if (before.has_value() && MayDecide(&*before, count, raft_->quorums().commit, covers)) return;
  std::string disks;
  for (uint32_t id = 1; id <= count; ++id) {
    if (covers(ReplicaId(id))) absl::StrAppend(&disks, " r", id);
  }
  Fail(at, replica, absl::StrCat("committed index ", view.commit.value(), ", which is durable on too few disks:", disks));
}

void DurabilityChecker::CheckElectable(Time at, ReplicaId leader, const ServerView& view) {
  const EntryMark& mark = raft_->log(leader).At(view.commit);
  const auto fail = [&](const auto&... why) {
    reporter_->Report("raft.electable", at, absl::StrCat("r", leader.value(), " committed index ", view.commit.value(), why...),
                      {Subject::Replica(leader.value())});
  };
  const bool is_foreseen = raft_->quorums().MayBeDisjoint(static_cast<uint32_t>(replicas_.size()));
  if (is_foreseen) {
    reporter_->NotJudged("raft.electable", "the plan's election and commit quorums need not share a voter");
  } else {
    reporter_->Judged("raft.electable");
  }
  for (uint32_t id = 1; id <= replicas_.size() && !is_foreseen; ++id) {
    const ShadowLog& log = raft_->log(ReplicaId(id));
    const bool has = view.commit <= log.base() || (log.Holds(view.commit) && log.At(view.commit) == mark);
    if (!has && CouldWin(ReplicaId(id))) fail("; r", id, " lacks that entry and could still win an election");
  }
  if (mark.term != view.term) fail(" of term ", mark.term.value(), " without an entry of its own term ", view.term.value());
}

// A replica that has lost its disk neither campaigns nor votes [D-31]. An empty one can only found a cell.
bool DurabilityChecker::CouldWin(ReplicaId candidate) {
  const Replica& own = Of(candidate);
  const ShadowLog& log = raft_->log(candidate);
  if (own.disk_lost || !log.last()) return false;
  const std::pair end(log.TermAt(log.last()), log.last());
  return MayDecide(own.configuration.has_value() ? &*own.configuration : nullptr, static_cast<uint32_t>(replicas_.size()),
                   raft_->quorums().election, [&](ReplicaId voter) { return !Of(voter).disk_lost && DurableEnd(voter) <= end; });
}

// While a newer snapshot is being installed, the term of the durable one is known only by its upper bound.
std::pair<Term, LogIndex> DurabilityChecker::DurableEnd(ReplicaId replica) {
  const ShadowLog& log = raft_->log(replica);
  const DurableState& disk = Of(replica).disk;
  return disk.End(log.TermAt(std::clamp(disk.snapshot(), log.base(), log.last())));
}

void DurabilityChecker::Counted(Time at, ReplicaId leader, ReplicaId follower, LogIndex match) {
  const Term term = Of(leader).seen_term;
  const auto fail = [&](const char* what) {
    reporter_->Report("raft.true_match", at,
                      absl::StrCat("r", leader.value(), ", leader of term ", term.value(), ", counts index ", match.value(),
                                   " for r", follower.value(), ", which ", what),
                      {Subject::Replica(leader.value()), Subject::Replica(follower.value())});
  };
  Replica& other = Of(follower);
  reporter_->Judged("raft.true_match");
  if (other.acked_in[term] < match) return fail("has not acknowledged it in that term");
  if (other.seen_term > term || other.disk.HoldsTerm(term.Next())) return;
  const ShadowLog& log = raft_->log(leader);
  const bool stored = log.Holds(match) ? other.disk.Covers(match, log.At(match)) : other.disk.Covers(match);
  if (!stored) fail("lacks that entry on its disk");
}

void DurabilityChecker::MessageLeft(Time at, ReplicaId from, const Claim& claim) {
  if (Of(from).disk_lost) {
    const bool taken_back = claim.kind == Claim::kLog || claim.kind == Claim::kSnapshot;
    if (taken_back)
      Fail(at, from, "acknowledged entries on an empty disk, though the cell has the id of its lost disk on record");
    return;
  }
  if (claim.index) {
    LogIndex& acked = Of(from).acked_in[claim.term];
    acked = std::max(acked, claim.index);
  }
  if (claim.kind != Claim::kNone) reporter_->Judged("raft.durable_before_ack");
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
  if (!own.disk.HoldsVote(term, vote)) {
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
  if (!log.Holds(index) || log.At(index).term > term)
    return reporter_->NotJudged("raft.durable_before_ack", "a later leader has replaced the acknowledged entry");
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
