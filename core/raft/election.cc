// Elections [Raft §5.2, §5.4.1] with pre-vote [Diss §9.6] and the voter's promise.
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/keyed.h"
#include "core/raft/bounds.h"
#include "core/raft/members.h"
#include "core/raft/quorum.h"
#include "core/raft/raft.h"

namespace bramah::raft {

void Raft::ArmElection(Context& ctx, int factor) {
  const uint64_t draw = Draw(timeouts_.seed, /*stream=*/1, options_.self.value(), ++timeouts_.count);
  const Duration range = options_.refinements.timeout_range.value_or(ElectionMin());
  election_at_ = ctx.now + factor * Between(draw, ElectionMin(), ElectionMin() + range);
  ctx.out.Arm(TimerId::kElection, election_at_);
}

// A vote takes two syncs at the candidate and then two at the voter [ST-08], where an entry takes one. With four times the
// timeout, disks that are fast enough to serve can therefore elect. The first retry is not delayed:
// its usual cause is a split vote.
int Raft::Backoff() const {
  const uint64_t leaderless = term_ - std::max(turn_.term, log_.last_term());
  if (!options_.refinements.backoff || leaderless <= 2) return 1;
  return leaderless == 3 ? 2 : 4;
}

// After a leader they stand for election in an order that all know and that differs from term to term: so one of them asks for
// votes as soon as the others' promises have ended, and the next only if nothing has come of that. Later tries are drawn.
Duration Raft::TurnAfter(ReplicaId leader) const {
  const auto rank = [this](ReplicaId id) { return std::pair(FoldHash(term_.value(), id.value()), id); };
  int before = 0;
  for (const v1::Member& member : configuration().members()) {
    const ReplicaId other(member.id());
    if (member.seat() != v1::SEAT_LEARNER && other != leader && other != options_.self && rank(other) < rank(options_.self)) ++before;
  }
  return std::min(ElectionMin() / 16 + before * (ElectionMin() / 8), ElectionMin());
}

// Whoever leaves goes on until that is committed: it may be the only one who knows of the entry by which it does, and then nobody
// else can be elected [Diss §4.2.2].
bool Raft::HasVote() const {
  const bool settled = configurations_.index() <= commit_;
  const v1::Configuration& before = configurations_.At(settled ? configurations_.index() : configurations_.index().Prev());
  return IsVoter(configuration(), options_.self) || IsVoter(before, options_.self);
}

// Nothing may be appended while a snapshot is being installed, so there is no leading meanwhile; nor is there a next term for ever.
bool Raft::MayStand(const Context& ctx) const {
  if (participation_ != Participation::kFull) return false;
  return ctx.may_stand && HasVote() && !installing() && term_ < kTermMax && (ctx.may_found || log_.last());
}

void Raft::OnElectionTimer(Context& ctx) {
  if (role_ == Role::kLeader) return;
  if (!MayStand(ctx)) return ArmElection(ctx);
  // The promise binds our own candidacy, too.
  const Time earliest = std::max(election_at_, no_vote_before_);
  if (ctx.now < earliest) {
    ctx.out.Arm(TimerId::kElection, earliest);
    return;
  }
  if (!options_.refinements.pre_vote) return StartElection(ctx, /*transferred=*/false);
  StartPreVote(ctx);
}

void Raft::StartPreVote(Context& ctx) {
  role_ = Role::kCandidate;
  pre_voting_ = true;
  transferred_ = false;
  leader_ = ReplicaId();
  votes_.clear();
  ArmElection(ctx);
  SendVoteRequests(ctx);
  CountVotes(ctx);
}

void Raft::StartElection(Context& ctx, bool transferred) {
  role_ = Role::kCandidate;
  pre_voting_ = false;
  transferred_ = transferred;
  leader_ = ReplicaId();
  votes_.clear();
  term_ = term_.Next();
  vote_ = options_.self;
  SaveHardState(ctx);
  ctx.out.Event(CoreEvent::kTermChanged).term = term_;
  ctx.out.Event(CoreEvent::kBecameCandidate).term = term_;
  ArmElection(ctx, Backoff());
  SendVoteRequests(ctx);
  CountVotes(ctx);
}

void Raft::SendVoteRequests(Context& ctx) {
  for (const auto& [peer, conn] : peer_conns_) {
    if (conn && IsVoter(configuration(), peer)) SendVoteRequest(ctx, conn);
  }
}

void Raft::SendVoteRequest(Context& ctx, ConnId conn) {
  // Nothing that tells of a term leaves before the term, and our own vote in it, is durable.
  v1::VoteRequest& request = ctx.out.Send<v1::VoteRequest>(conn, ctx.storage.Need(term_, LogIndex()));
  request.set_term((pre_voting_ ? term_.Next() : term_).value());
  request.set_last_index(log_.last().value());
  request.set_last_term(log_.last_term().value());
  request.set_pre_vote(pre_voting_);
  request.set_transferred(transferred_);
}

// The leader cannot tell a dead member from one that only it does not reach, so its followers find that out for it.
bool Raft::CallRoll(Context& ctx) {
  for (const auto& [peer, conn] : peer_conns_) {
    if (!conn || peer == leader_ || !IsVoter(configuration(), peer)) continue;
    v1::VoteRequest& request = ctx.out.Send<v1::VoteRequest>(conn, ctx.storage.Need(term_, LogIndex()));
    request.set_term(term_.value());
    request.set_pre_vote(true);
    request.set_roll_call(true);
  }
  const auto would_vote = [&](ReplicaId id) {
    if (id == options_.self) return participation_ == Participation::kFull;
    return id != leader_ && answered_at_.contains(id) && ctx.now - answered_at_[id] <= ElectionMin();
  };
  // A successor helps only if it can also commit without the stalled leader.
  return ReachedByQuorum<int>(configuration(), refinements().election_quorum, would_vote) == 1 &&
         ReachedByQuorum<int>(configuration(), refinements().commit_quorum, would_vote) == 1;
}

bool Raft::IsUpToDate(const v1::VoteRequest& request) const {
  const Term theirs(request.last_term());
  if (theirs != log_.last_term()) return theirs > log_.last_term();
  return LogIndex(request.last_index()) >= log_.last();
}

void Raft::OnVoteRequest(Context& ctx, ReplicaId from, ConnId conn, const v1::VoteRequest& request) {
  const Term theirs(request.term());
  // What was promised to leaders of earlier terms ended at the latest when the last of them gave up its authority: no leader is elected
  // before that of its predecessors has ended [L1]. The sender's term may be known here already, by another message of his that did
  // not wait for his disk.
  const bool released = request.transferred() && theirs >= term_ && theirs > promised_in_;
  const bool abstains = participation_ != Participation::kFull;
  // Only a replica that could vote answers a roll call, and only once its disk has shown that it works.
  if (request.roll_call()) {
    if (!abstains) ctx.out.Send<v1::VoteReply>(conn, ctx.storage.Need(term_, log_.last())).set_term(term_.value());
    return;
  }
  const bool promised = (options_.refinements.promise && ctx.now < no_vote_before_ && !released) || abstains;
  SOMETIMES(ctx.out.probes(), kVoteRefusedByPromise, promised && !request.pre_vote());
  // While the promise lasts neither term nor vote changes: a replica that was away must not depose a leader [Diss §4.2.3].
  if (!promised && !request.pre_vote() && theirs > term_) BecomeFollower(ctx, theirs, ReplicaId());
  const bool up_to_date = IsUpToDate(request) && (ctx.may_found || request.last_index() != 0);
  bool granted = false;
  if (request.pre_vote()) {
    granted = !promised && up_to_date && theirs > term_;
    SOMETIMES(ctx.out.probes(), kPreVoteRefused, !granted);
  } else {
    granted = !promised && up_to_date && theirs == term_ && role_ != Role::kLeader && (!vote_ || vote_ == from);
    SOMETIMES(ctx.out.probes(), kVoteRefusedByLog, !promised && !up_to_date);
  }
  if (granted && !request.pre_vote()) {
    role_ = Role::kFollower;
    pre_voting_ = false;
    votes_.clear();
    if (vote_ != from) {
      vote_ = from;
      SaveHardState(ctx);
    }
    ArmElection(ctx, Backoff());
    CoreEvent& event = ctx.out.Event(CoreEvent::kVoteGranted);
    event.term = term_;
    event.replica = from;
  }
  v1::VoteReply& reply = ctx.out.Send<v1::VoteReply>(conn, ctx.storage.Need(term_, LogIndex()));
  // A granted pre-vote repeats the term that was asked for: our own is lower, and would look like an answer to an older question.
  reply.set_term(granted ? theirs.value() : term_.value());
  reply.set_pre_vote(request.pre_vote());
  reply.set_granted(granted);
}

void Raft::OnVoteReply(Context& ctx, ReplicaId from, const v1::VoteReply& reply) {
  const Term theirs(reply.term());
  if (!reply.granted()) {
    if (role_ == Role::kFollower) answered_at_[from] = ctx.now;
    if (theirs > term_) {
      SOMETIMES(ctx.out.probes(), kLeaderSawHigherTerm, role_ == Role::kLeader);
      BecomeFollower(ctx, theirs, ReplicaId());
    }
    return;
  }
  const Term asked = pre_voting_ ? term_.Next() : term_;
  if (role_ != Role::kCandidate || reply.pre_vote() != pre_voting_ || theirs != asked) return;
  if (std::find(votes_.begin(), votes_.end(), from) != votes_.end()) return;
  votes_.push_back(from);
  CountVotes(ctx);
}

void Raft::CountVotes(Context& ctx) {
  // Our own vote counts when it is durable.
  const After need = ctx.storage.Need(term_, LogIndex());
  const bool own = pre_voting_ || ctx.done.log >= need.log;
  const bool elected = ReachedByQuorum<int>(configuration(), refinements().election_quorum, [&](ReplicaId id) {
    return id == options_.self ? own : std::find(votes_.begin(), votes_.end(), id) != votes_.end();
  });
  if (!elected || (!ctx.may_found && !log_.last())) return;
  if (pre_voting_) {
    StartElection(ctx, /*transferred=*/false);
  } else {
    BecomeLeader(ctx);
  }
}

bool Raft::HasAll(ReplicaId peer) const {
  return IsVoter(configuration(), peer) && Reaches(peer) && MatchOf(peer) == log_.last();
}

void Raft::Transfer(Context& ctx, ReplicaId successor) {
  BRAMAH_CHECK(role_ == Role::kLeader && HasAll(successor));
  ctx.out.Send<v1::TimeoutNow>(peer_conns_[successor]).set_term(term_.value());
  CoreEvent& event = ctx.out.Event(CoreEvent::kTransferred);
  event.term = term_;
  event.replica = successor;
  BecomeFollower(ctx, term_, successor);
}

// However late it comes: as long as this replica is in that term, the next one is free. Its own promise binds it no more than that
// of the other voters.
void Raft::OnTimeoutNow(Context& ctx, const v1::TimeoutNow& request) {
  if (Term(request.term()) == term_ && role_ != Role::kLeader && MayStand(ctx)) StartElection(ctx, /*transferred=*/true);
}

void Raft::BecomeLeader(Context& ctx) {
  BRAMAH_CHECK(role_ == Role::kCandidate);
  role_ = Role::kLeader;
  leader_ = options_.self;
  votes_.clear();
  ctx.out.Cancel(TimerId::kElection);
  progress_.clear();
  for (const v1::Member& member : configuration().members()) {
    Progress& progress = progress_[ReplicaId(member.id())];
    progress.next = log_.last().Next();
  }
  elected_at_ = ctx.now;
  base_time_ = log_.last_time();
  round_starts_.clear();
  // Round numbers go on rising: an answer to a round of an earlier term is refused by its term, not by luck.
  confirmed_round_ = round_;
  confirmed_at_ = ctx.now;
  authority_until_ = 0;
  ctx.out.probes().Reach(PROBE(kElectionWon));
  ctx.out.Event(CoreEvent::kBecameLeader).term = term_;
  // The first entry of a cell is its configuration: from then on the log says who the members are.
  if (log_.last() == LogIndex()) Propose(ctx, EntryKind::kConfiguration, configuration().SerializeAsString());
  // The members do not change before NEW_EPOCH is committed, because any later entry would make it name the cell [D-62].
  term_start_ = log_.last().Next();
  Propose(ctx, EntryKind::kCommand, options_.new_epoch);
  StartRound(ctx);
}

}  // namespace bramah::raft
