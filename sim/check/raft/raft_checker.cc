#include "sim/check/raft/raft_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "sim/base/decision.h"

namespace bramah::sim {
namespace {

using replica::Role;
using replica::ServerView;

constexpr uint64_t kTrimEvery = 1'024;  // entries
constexpr uint64_t kSlack = 64;         // indexes kept below every base
constexpr std::string_view kNoLongerKept = "the entries of that index are no longer kept";

std::string Name(ReplicaId replica) { return absl::StrCat("r", replica.value()); }

template <class... Words>
std::vector<Witness> Earlier(Time at, ReplicaId replica, const Words&... words) {
  return {{at, Subject::Replica(replica.value()), absl::StrCat(words...)}};
}

// A snapshot counts as having all entries up to its index.
bool HasEntry(const ShadowLog& log, LogIndex index, Term term) {
  return index <= log.base() || (log.Holds(index) && log.At(index).term == term);
}

}  // namespace

RaftChecker::RaftChecker(uint32_t replicas, Reporter* reporter, Quorums quorums)
    : reporter_(reporter), quorums_(quorums), seen_(replicas) {}

void RaftChecker::Booted(ReplicaId replica) { Crashed(replica); }

void RaftChecker::Crashed(ReplicaId replica) {
  Seen& seen = Of(replica);
  seen.any = false;
  seen.role = Role::kFollower;
  ++seen.incarnation;
}

LogIndex RaftChecker::AfterStep(Time at, ReplicaId replica, const ServerView& view) {
  if (!view.ready || view.log == nullptr) return LogIndex();
  Seen& seen = Of(replica);
  if (!seen.any) {
    seen.log.Reset(view.log->base(), view.log->TermAt(view.log->base()));
    seen.commit = seen.applied = LogIndex();
    seen.term = Term();
    seen.vote = ReplicaId();
  }
  if (view.term < seen.term) {
    reporter_->Report("raft.election_safety", at,
                      absl::StrCat(Name(replica), " went back from term ", seen.term.value(), " to ", view.term.value()));
  }
  if (view.vote && (view.vote != seen.vote || view.term != seen.term)) NoteVote(at, replica, seen, view);
  const bool has_won = view.role == Role::kLeader && (seen.role != Role::kLeader || view.term != seen.term);
  // A second leader of a term also stores an entry that breaks log matching, but that is only the consequence.
  if (has_won) CheckSoleLeader(at, replica, view);
  const LogIndex rewritten = SyncLog(at, replica, view);
  if (view.changed_from && view.role == Role::kLeader) reporter_->Judged("raft.leader_append_only");
  if (rewritten) NoteRewrite(at, replica, view, rewritten);
  if (has_won) NoteLeader(at, replica, view);
  if (view.commit != seen.commit) NoteCommit(at, replica, view);
  if (view.applied != seen.applied) NoteApplied(at, replica, view);
  seen.any = true;
  seen.role = view.role;
  seen.term = view.term;
  seen.vote = view.vote;
  if (view.commit != seen.commit) seen.committed_at = at;
  seen.commit = view.commit;
  seen.applied = view.applied;
  return rewritten;
}

ReplicaId RaftChecker::VoteIn(Term term, ReplicaId replica) const {
  const auto it = ballots_.find(term);
  return it == ballots_.end() ? ReplicaId() : it->second[replica.value() - 1].candidate;
}

void RaftChecker::NoteVote(Time at, ReplicaId replica, const Seen& seen, const ServerView& view) {
  if (seen.disk_lost) return;
  auto& ballots = ballots_[view.term];
  if (ballots.empty()) ballots.resize(seen_.size());
  Ballot& ballot = ballots[replica.value() - 1];
  reporter_->Judged("raft.election_safety");
  // A vote that died in memory with its process was never told to anybody: the next incarnation may vote again.
  if (ballot.candidate && ballot.candidate != view.vote && ballot.incarnation == seen.incarnation) {
    reporter_->Report("raft.election_safety", at,
                      absl::StrCat(Name(replica), " voted for ", Name(ballot.candidate), " and for ", Name(view.vote),
                                   " in term ", view.term.value()),
                      {}, Earlier(ballot.at, replica, "votes for ", Name(ballot.candidate)));
  }
  ballot = {view.vote, seen.incarnation, at};
}

void RaftChecker::CheckSoleLeader(Time at, ReplicaId replica, const ServerView& view) {
  const auto [first, since] = leaders_.try_emplace(view.term, replica, at).first->second;
  reporter_->Judged("raft.election_safety");
  if (first != replica) {
    reporter_->Report("raft.election_safety", at,
                      absl::StrCat(Name(first), " and ", Name(replica), " are both leaders of term ", view.term.value()), {},
                      Earlier(since, first, "wins term ", view.term.value()));
  }
}

void RaftChecker::NoteLeader(Time at, ReplicaId replica, const ServerView& view) {
  std::string voters;
  const auto count = static_cast<uint32_t>(seen_.size());
  const bool elected = MayDecide(view.configuration, count, quorums_.election, [&](ReplicaId voter) {
    const bool voted = VoteIn(view.term, voter) == replica;
    if (voted) absl::StrAppend(&voters, " ", Name(voter));
    return voted;
  });
  if (!elected) {
    reporter_->Report("raft.election_safety", at,
                      absl::StrCat(Name(replica), " leads term ", view.term.value(), " with too few votes:", voters));
  }
  auto committed = committed_.lower_bound(view.term);
  if (committed != committed_.begin()) {
    --committed;
    CheckComplete(at, replica, view.term, committed->first, committed->second);
  }
}

void RaftChecker::CheckComplete(Time at, ReplicaId leader, Term leader_term, Term commit_term, const Committed& committed) {
  reporter_->Judged("raft.leader_completeness");
  if (HasEntry(Of(leader).log, committed.index, committed.term)) return;
  ReportLost(at, leader, leader_term, commit_term, committed);
}

void RaftChecker::ReportLost(Time at, ReplicaId leader, Term leader_term, Term commit_term, const Committed& committed) {
  const uint64_t index = committed.index.value();
  std::vector<Witness> witnesses = Earlier(committed.at, committed.by, "commits index ", index, ", an entry of term ",
                                           committed.term.value(), ", in term ", commit_term.value());
  std::string voters;
  for (uint32_t id = 1; id <= seen_.size(); ++id) {
    if (VoteIn(leader_term, ReplicaId(id)) != leader) continue;
    absl::StrAppend(&voters, " r", id);
    witnesses.push_back({ballots_[leader_term][id - 1].at, Subject::Replica(id),
                         absl::StrCat("votes for ", Name(leader), " in term ", leader_term.value())});
  }
  std::string holders;
  for (uint32_t id = 1; id <= seen_.size(); ++id) {
    if (!HasEntry(seen_[id - 1].log, committed.index, committed.term)) continue;
    absl::StrAppend(&holders, " r", id);
    witnesses.push_back({at, Subject::Replica(id), absl::StrCat("stores index ", index, " of term ", committed.term.value())});
  }
  const ShadowLog& log = Of(leader).log;
  const std::string instead =
      log.Holds(committed.index) ? absl::StrCat("an entry of term ", log.At(committed.index).term.value()) : "nothing";
  reporter_->Report("raft.leader_completeness", at,
                    absl::StrCat(Name(leader), ", leader of term ", leader_term.value(), ", has ", instead, " at index ", index,
                                 ", where an entry of term ", committed.term.value(), " was committed in term ",
                                 commit_term.value(), "; the committed entry is stored by", holders.empty() ? " none" : holders,
                                 ", and ", Name(leader), " was elected by", voters),
                    {}, std::move(witnesses));
}

LogIndex RaftChecker::SyncLog(Time at, ReplicaId replica, const ServerView& view) {
  ShadowLog& shadow = Of(replica).log;
  const raft::Log& log = *view.log;
  LogIndex rewritten;
  if (log.base() != shadow.base()) shadow.CompactTo(log.base(), log.TermAt(log.base()));
  // A view that does not tell of a change, although the length changed, is not believed.
  LogIndex from = view.changed_from;
  if (!from && log.last() != shadow.last()) from = std::min(log.last(), shadow.last()).Next();
  if (!from) return rewritten;
  from = std::clamp(from, log.base().Next(), shadow.last().Next());
  for (LogIndex index = from; index <= log.last(); index = index.Next()) {
    const raft::Entry& entry = log.At(index);
    const EntryMark mark{entry.term(), Hash64(entry.bytes().view())};
    if (shadow.Holds(index)) {
      if (shadow.At(index) == mark) continue;
      rewritten = index;
      shadow.TruncateFrom(index);
    }
    CheckEntry(at, replica, index, mark, shadow.TermAt(index.Prev()));
    shadow.Append(mark);
  }
  if (shadow.last() > log.last()) {
    rewritten = log.last().Next();
    shadow.TruncateFrom(rewritten);
  }
  if (appended_ >= kTrimEvery) Trim();
  return rewritten;
}

void RaftChecker::CheckEntry(Time at, ReplicaId replica, LogIndex index, const EntryMark& mark, Term previous_term) {
  ++appended_;
  const auto report = [&](const std::string& what, const std::vector<Witness>& witnesses = {}) {
    reporter_->Report("raft.log_matching", at,
                      absl::StrCat(Name(replica), " stored at index ", index.value(), ", term ", mark.term.value(), " ", what),
                      {}, witnesses);
  };
  if (mark.term < previous_term) report(absl::StrCat("after an entry of the later term ", previous_term.value()));
  Rows* rows = rows_.At(index.value());
  if (rows == nullptr) return reporter_->NotJudged("raft.log_matching", kNoLongerKept);
  reporter_->Judged("raft.log_matching");
  for (const Row& row : *rows) {
    if (row.mark.term != mark.term) continue;
    const auto first = [&] { return Earlier(row.at, row.by, "stores index ", index.value(), " of term ", mark.term.value()); };
    if (row.mark.hash != mark.hash) report("an entry that differs from the one of equal index and term elsewhere", first());
    if (row.previous_term != previous_term) {
      report(absl::StrCat("after an entry of term ", previous_term.value(), "; elsewhere it follows term ",
                          row.previous_term.value()),
             first());
    }
    return;
  }
  rows->push_back({mark, previous_term, replica, at});
}

void RaftChecker::NoteRewrite(Time at, ReplicaId replica, const ServerView& view, LogIndex from) {
  const Seen& seen = Of(replica);
  if (seen.role == Role::kLeader && view.role == Role::kLeader && view.term == seen.term) {
    reporter_->Report("raft.leader_append_only", at,
                      absl::StrCat(Name(replica), " replaced its log from index ", from.value(), " while leader of term ",
                                   view.term.value()));
  }
  if (from <= seen.commit) {
    reporter_->Report("raft.commit_monotonic", at,
                      absl::StrCat(Name(replica), " replaced its log from index ", from.value(), " although ",
                                   seen.commit.value(), " was committed"),
                      {}, Earlier(seen.committed_at, replica, "commits index ", seen.commit.value()));
  }
}

void RaftChecker::NoteCommit(Time at, ReplicaId replica, const ServerView& view) {
  const Seen& seen = Of(replica);
  reporter_->Judged("raft.commit_monotonic");
  if (view.commit < seen.commit) {
    reporter_->Report("raft.commit_monotonic", at,
                      absl::StrCat(Name(replica), " moved its commit index back from ", seen.commit.value(), " to ",
                                   view.commit.value()),
                      {}, Earlier(seen.committed_at, replica, "commits index ", seen.commit.value()));
    return;
  }
  if (view.commit > seen.log.last()) {
    reporter_->Report("raft.commit_monotonic", at,
                      absl::StrCat(Name(replica), " considers index ", view.commit.value(), " committed; its log ends at ",
                                   seen.log.last().value()));
    return;
  }
  // What a replica finds committed after its start was committed in a term that is unknown here.
  if (!seen.any || !seen.log.Holds(view.commit)) return;
  const Committed now{view.commit, seen.log.At(view.commit).term, replica, at};
  auto known = committed_.upper_bound(view.term);
  if (known != committed_.begin() && std::prev(known)->second.index >= now.index) return;
  committed_.insert_or_assign(view.term, now);
  // Of two facts the one with the earlier term and the higher index says more.
  known = std::next(committed_.find(view.term));
  while (known != committed_.end() && known->second.index <= now.index) known = committed_.erase(known);
  for (uint32_t other = 1; other <= seen_.size(); ++other) {
    const Seen& leader = seen_[other - 1];
    if (leader.any && leader.role == Role::kLeader && leader.term > view.term) {
      CheckComplete(at, ReplicaId(other), leader.term, view.term, now);
    }
  }
}

void RaftChecker::NoteApplied(Time at, ReplicaId replica, const ServerView& view) {
  const Seen& seen = Of(replica);
  if (view.applied < seen.applied || view.applied > view.commit) {
    reporter_->Report("raft.commit_monotonic", at,
                      absl::StrCat(Name(replica), " moved its applied index from ", seen.applied.value(), " to ",
                                   view.applied.value(), "; commit is ", view.commit.value()));
    return;
  }
  for (LogIndex index = std::max(seen.applied, seen.log.base()).Next(); index <= view.applied; index = index.Next()) {
    AppliedMark* known = seen.log.Holds(index) ? applied_.At(index.value()) : nullptr;
    if (known == nullptr) {
      reporter_->NotJudged("raft.state_machine_safety", kNoLongerKept);
      continue;
    }
    const EntryMark& mark = seen.log.At(index);
    if (!known->by) *known = {mark, replica, at};
    reporter_->Judged("raft.state_machine_safety");
    if (known->mark == mark) continue;
    reporter_->Report("raft.state_machine_safety", at,
                      absl::StrCat(Name(replica), " applied an entry of term ", mark.term.value(), " at index ", index.value(),
                                   "; ", Name(known->by), " applied another one there, of term ", known->mark.term.value()),
                      {}, Earlier(known->at, known->by, "applies index ", index.value(), " of term ", known->mark.term.value()));
  }
}

void RaftChecker::Recheck(Time at, ReplicaId replica, const ServerView& view) {
  if (!view.ready || view.log == nullptr) return;
  const ShadowLog& shadow = Of(replica).log;
  const raft::Log& log = *view.log;
  if (log.base() != shadow.base() || log.last() != shadow.last()) {
    reporter_->Report("raft.log_matching", at, absl::StrCat(Name(replica), " changed its log without reporting it"));
    return;
  }
  for (LogIndex index = log.evicted().Next(); index <= log.last(); index = index.Next()) {
    const raft::Entry& entry = log.At(index);
    const EntryMark mark{entry.term(), Hash64(entry.bytes().view())};
    if (!(shadow.At(index) == mark)) {
      reporter_->Report("raft.log_matching", at,
                        absl::StrCat(Name(replica), " changed the entry at index ", index.value(), " without reporting it"));
      return;
    }
    CheckEntry(at, replica, index, mark, log.TermAt(index.Prev()));
  }
}

void RaftChecker::Trim() {
  appended_ = 0;
  LogIndex lowest = seen_.front().log.base();
  for (const Seen& seen : seen_) lowest = std::min(lowest, seen.log.base());
  if (lowest.value() <= kSlack) return;
  floor_ = lowest - kSlack;
  rows_.TrimBelow(floor_.value());
  applied_.TrimBelow(floor_.value());
}

}  // namespace bramah::sim
