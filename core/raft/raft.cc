#include "core/raft/raft.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/raft/bounds.h"
#include "core/raft/quorum.h"

namespace bramah::raft {
namespace {

// In minimum election timeouts. A disk that is just fast enough to elect needs half of that to begin a log segment.
constexpr int kDiskStallTimeouts = 8;

// Whether the leader's own answer confirms a round.
bool ConfirmsAlone(const Raft& leader) {
  return leader.refinements().commit_quorum == 1 || DecidesAlone(leader.configuration(), leader.self());
}

// Check quorum: a leader that no majority answers lets others try, even if they still hear it.
bool HasLostQuorum(const Raft& leader, Duration unanswered_for) {
  const Duration timeout = leader.configuration().election_min_ns();
  return unanswered_for > timeout + timeout / 2 && !ConfirmsAlone(leader);
}

}  // namespace

Raft::Raft(const Options& options, const v1::Configuration& bootstrap) : options_(options), configurations_(bootstrap) {}

void Raft::Start(Context& ctx, const storage::Recovered& recovered, uint64_t seed, std::string new_epoch) {
  timeouts_.seed = seed;
  options_.new_epoch = std::move(new_epoch);
  term_ = recovered.hard.term;
  vote_ = recovered.hard.vote;
  promise_max_ = recovered.hard.promise;
  if (recovered.snapshot.has_value()) {
    snapshot_.Set(*recovered.snapshot);
    const SnapshotMeta& meta = snapshot_.meta();
    log_.Reset(meta.index, meta.term, meta.cluster_time);
    configurations_.Reset(meta.index, meta.configuration);
    commit_ = meta.index;
  }
  for (const Entry& entry : recovered.entries) AppendToLog(entry);
  changed_from_ = log_.base().Next();
  PromiseForOthers(ctx);
  ArmElection(ctx);
}

// What this replica may have promised and not know: the longest that anybody in the cell has asked for.
void Raft::PromiseForOthers(Context& ctx) {
  no_vote_before_ = std::max(no_vote_before_, ctx.now + std::max(promise_max_, ElectionMin()) + 1);
  promised_in_ = term_;
}

void Raft::OnClockRate(Context& ctx, bool trusted) {
  if (participation_ == Participation::kExcluded) return;
  if (!trusted && role_ != Role::kFollower) BecomeFollower(ctx, term_, ReplicaId());
  if (trusted && participation_ == Participation::kClockDoubted) PromiseForOthers(ctx);
  participation_ = trusted ? Participation::kFull : Participation::kClockDoubted;
}

void Raft::Exclude(Context& ctx) {
  if (role_ != Role::kFollower) BecomeFollower(ctx, term_, ReplicaId());
  participation_ = Participation::kExcluded;
}

void Raft::SetPeerConn(Context& ctx, ReplicaId peer, ConnId conn) {
  peer_conns_[peer] = conn;
  if (Progress* const progress = progress_.Find(peer); progress != nullptr && progress->state == Progress::kSnapshot) {
    progress->Rewind(progress->offset);
  }
  // A leader speaks first: a follower that was unreachable need not wait for the next round.
  if (conn && role_ == Role::kLeader && progress_.contains(peer)) SendHeartbeat(ctx, peer);
  // What was asked over a connection that was dead already is asked again.
  if (conn && role_ == Role::kCandidate && IsVoter(configuration(), peer)) SendVoteRequest(ctx, conn);
}

void Raft::OnMessage(Context& ctx, ReplicaId from, ConnId conn, const Message& message) {
  if (!from || !IsPossible(term_, message)) {
    ctx.out.probes().Reach(PROBE(kMalformedMessage));
    return;
  }
  const auto is_outdated = [&](const auto* request) {
    return request != nullptr && Term(request->term()) >= term_ &&
           !latest_round_.Admits(ctx.now, Term(request->term()), request->round(), ElectionMin());
  };
  if (is_outdated(message.As<v1::AppendRequest>()) || is_outdated(message.As<v1::SnapshotChunk>())) return;
  // A follower's reply reaches its handler only at the leader of the reply's term.
  const auto on_reply = [&](const auto& reply, auto handler) {
    const Term theirs(reply.term());
    if (theirs > term_) {
      SOMETIMES(ctx.out.probes(), kLeaderSawHigherTerm, role_ == Role::kLeader);
      BecomeFollower(ctx, theirs, ReplicaId());
      return;
    }
    if (role_ != Role::kLeader || theirs != term_) return;
    if (!progress_.contains(from)) return;  // no member, as far as this leader knows
    (this->*handler)(ctx, from, reply);
  };
  switch (message.kind) {
    case MessageKind::kVoteRequest:
      return OnVoteRequest(ctx, from, conn, *message.As<v1::VoteRequest>());
    case MessageKind::kVoteReply:
      return OnVoteReply(ctx, from, *message.As<v1::VoteReply>());
    case MessageKind::kAppendRequest:
      return OnAppendRequest(ctx, from, conn, *message.As<v1::AppendRequest>());
    case MessageKind::kAppendReply:
      return on_reply(*message.As<v1::AppendReply>(), &Raft::OnAppendReply);
    case MessageKind::kSnapshotChunk:
      return OnSnapshotChunk(ctx, from, conn, *message.As<v1::SnapshotChunk>());
    case MessageKind::kSnapshotReply:
      return on_reply(*message.As<v1::SnapshotReply>(), &Raft::OnSnapshotReply);
    case MessageKind::kTimeoutNow:
      return OnTimeoutNow(ctx, *message.As<v1::TimeoutNow>());
    default:
      ctx.out.probes().Reach(PROBE(kMalformedMessage));
  }
}

void Raft::OnDurable(Context& ctx) {
  if (installing() && !ctx.storage.saving()) FinishInstall(ctx);
  if (role_ == Role::kCandidate && !pre_voting_) CountVotes(ctx);
  if (role_ == Role::kLeader) MaybeCommit(ctx);
}

void Raft::OnHeartbeatTimer(Context& ctx) {
  if (role_ != Role::kLeader) return;
  const bool unanswered = HasLostQuorum(*this, ctx.now - confirmed_at_);
  SOMETIMES(ctx.out.probes(), kLeaderLostQuorum, unanswered);
  if (unanswered) return BecomeFollower(ctx, term_, ReplicaId());
  StartRound(ctx);
}

bool Raft::IsStalledByDisk(const Context& ctx) const {
  const Duration patience = kDiskStallTimeouts * ElectionMin();
  return ctx.storage.waiting_since() < ctx.now - patience || AwaitsFollowers(ctx.now, patience);
}

bool Raft::AwaitsFollowers(Time now, Duration length) const {
  if (role_ != Role::kLeader || commit_ == log_.last()) return false;
  if (ClusterTime(now) - log_.TimeAt(std::max(commit_.Next(), term_start_)) <= length) return false;
  const auto answers = [&](ReplicaId id) {
    // A follower that is sent a snapshot answers even if its disk takes nothing.
    const Progress* const progress = progress_.Find(id);
    if (progress != nullptr && progress->state == Progress::kSnapshot) return false;
    return id == options_.self || now - HeardFrom(id).value_or(elected_at_) <= length;
  };
  return ReachedByQuorum<int>(configuration(), refinements().commit_quorum, answers) == 0;
}

uint64_t Raft::StartRound(Context& ctx) {
  BRAMAH_CHECK(role_ == Role::kLeader);
  BeginRound(ctx);
  Carried latest;
  for (auto& [peer, progress] : progress_) {
    if (peer != options_.self) SendAppend(ctx, peer, /*heartbeat=*/true, latest);
  }
  return round_;
}

// What is sent from now on asks for an answer to a new round.
void Raft::BeginRound(Context& ctx) {
  ++round_;
  round_starts_.emplace_back(round_, ctx.now);
  // Our own answer to the round is the same promise that every voter makes.
  no_vote_before_ = std::max(no_vote_before_, ctx.now + ElectionMin() + 1);
  promised_in_ = term_;
  if (ConfirmsAlone(*this)) CountRound(progress_[options_.self], round_);
  // Reads and writes begin rounds too. They put off the next heartbeat, but not the timer at which this leader steps down.
  if (HasLostQuorum(*this, ctx.now - confirmed_at_)) return;
  ctx.out.Arm(TimerId::kHeartbeat, ctx.now + HeartbeatInterval());
}

void Raft::CountRound(Progress& progress, uint64_t round) {
  if (round > round_ || round <= progress.acked_round) return;
  progress.acked_round = round;
  if (round <= confirmed_round_) return;
  // Every election quorum meets a commit quorum, so the promises of that many voters keep a successor out.
  const uint64_t confirmed = ReachedByQuorum<uint64_t>(configuration(), refinements().commit_quorum, [this](ReplicaId id) {
    const Progress* const other = progress_.Find(id);
    return id == options_.self ? round_ : other == nullptr ? 0 : other->acked_round;
  });
  if (confirmed <= confirmed_round_) return;
  confirmed_round_ = confirmed;
  while (!round_starts_.empty() && round_starts_.front().first < confirmed) round_starts_.pop_front();
  BRAMAH_CHECK(!round_starts_.empty() && round_starts_.front().first == confirmed);
  confirmed_at_ = round_starts_.front().second;
  if (!options_.refinements.promise) return;
  authority_until_ = confirmed_at_ + ShrinkByDrift(ElectionMin(), configuration().rho_ppm());
}

void Raft::BecomeFollower(Context& ctx, Term term, ReplicaId leader) {
  const bool was_leader = role_ == Role::kLeader;
  if (was_leader) {
    ctx.out.Event(CoreEvent::kSteppedDown).term = term_;
    ctx.out.Cancel(TimerId::kHeartbeat);
  }
  role_ = Role::kFollower;
  leader_ = leader;
  pre_voting_ = false;
  votes_.clear();
  progress_.clear();
  round_starts_.clear();
  authority_until_ = 0;
  if (term > term_) {
    term_ = term;
    vote_ = ReplicaId();
    SaveHardState(ctx);
    ctx.out.Event(CoreEvent::kTermChanged).term = term_;
  }
  if (was_leader) ArmElection(ctx);
}

void Raft::SaveHardState(Context& ctx) {
  promise_max_ = std::max(promise_max_, ElectionMin());
  ctx.storage.SetVote({term_, vote_, promise_max_, ctx.storage.hard().site});
}

void Raft::AppendToLog(Entry entry) {
  const LogIndex index = log_.last().Next();
  if (entry.kind() == EntryKind::kConfiguration) configurations_.Append(index, entry.payload());
  log_.Append(std::move(entry));
  if (!changed_from_ || index < changed_from_) changed_from_ = index;
}

void Raft::TruncateLog(LogIndex from) {
  configurations_.TruncateFrom(from);
  log_.TruncateFrom(from);
  if (!changed_from_ || from < changed_from_) changed_from_ = from;
}

void Raft::AdvanceCommit(Context& ctx, LogIndex to) {
  if (to <= commit_) return;
  commit_ = to;
  ctx.out.Event(CoreEvent::kCommitAdvanced).index = commit_;
}

Time Raft::ClusterTime(Time now) const {
  return std::min(std::max(base_time_ + (now - elected_at_), log_.last_time()), kClusterTimeMax);
}

Time Raft::WhenClusterTime(Time cluster_time) const {
  return cluster_time <= log_.last_time() ? elected_at_ : elected_at_ + (cluster_time - base_time_);
}

void Raft::HeardFromLeader(Context& ctx, ReplicaId from) {
  if (std::exchange(turn_.term, term_) != term_) turn_.wait = TurnAfter(from);
  leader_ = from;
  heard_at_ = ctx.now;
  no_vote_before_ = std::max(no_vote_before_, ctx.now + ElectionMin() + 1);
  promised_in_ = term_;
  if (!options_.refinements.turns) return ArmElection(ctx);
  election_at_ = ctx.now + ElectionMin() + turn_.wait;
  ctx.out.Arm(TimerId::kElection, election_at_);
}

std::optional<LogIndex> Raft::Propose(Context& ctx, EntryKind kind, std::string_view payload) {
  if (role_ != Role::kLeader) return std::nullopt;
  AppendToLog(Entry(term_, ClusterTime(ctx.now), kind, payload));
  const LogIndex index = log_.last();
  proposed_bytes_ += payload.size();
  ctx.storage.Append(index, absl::MakeConstSpan(&log_.At(index), 1));
  CoreEvent& event = ctx.out.Event(CoreEvent::kEntryAppended);
  event.term = term_;
  event.index = index;
  return index;
}

std::string Raft::EncodedConfigurationAt(LogIndex index) const { return configurations_.At(index).SerializeAsString(); }

LogIndex Raft::TakeChangedFrom() { return std::exchange(changed_from_, LogIndex()); }

}  // namespace bramah::raft
