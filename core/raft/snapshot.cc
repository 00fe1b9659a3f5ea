// Snapshot transfer [Raft §7]: a window of chunks [D-81]. A transfer that is disturbed goes on where it was, with another leader
// too if that one has the same snapshot.
#include <algorithm>

#include "core/base/check.h"
#include "core/raft/raft.h"

namespace bramah::raft {
namespace {

// Entries that one step forgets.
constexpr uint64_t kForgottenMax = 4'096;
// By how many seconds of the trickle the log that a follower lacks may exceed the snapshot; beyond that a newer one is cheaper.
constexpr uint64_t kRetainedSeconds = 16;

}  // namespace

void Raft::Compact(const Snapshot& snapshot) {
  if (snapshot.meta.index < log_.base()) return;
  snapshot_.Set(snapshot);
  ForgetLog();
}

bool Raft::IsLogLong() const { return log_.bytes() > snapshot_.state_bytes() + kRetainedSeconds * options_.trickle_bytes; }

// A follower that is sent a snapshot needs the entries behind it. Without them it would get one snapshot after another for as
// long as a transfer takes longer than the interval between compactions.
LogIndex Raft::UnneededUpTo() const {
  LogIndex upto = snapshot_index();
  for (const auto& [peer, progress] : progress_) {
    const LogIndex held = progress.state == Progress::kSnapshot ? progress.sending.meta.index : progress.match;
    const bool lacks_too_much = IsLogLong() && held == log_.base();
    if (progress.recovering && held >= log_.base() && !lacks_too_much) upto = std::min(upto, held);
  }
  return upto;
}

void Raft::ForgetLog() {
  if (snapshot_index() <= log_.base()) return;
  const LogIndex upto = std::min(UnneededUpTo(), log_.base() + kForgottenMax);
  configurations_.CompactTo(upto);
  log_.CompactTo(upto);
}

// The segments of entries that a snapshot covers are gone, unless those entries were evicted before. A full disk needs that space
// more than a follower needs the entries. So the entries stay in memory for a follower that has lost them that way before.
void Raft::Evict(Context& ctx, LogIndex applied) {
  storage::Storage& storage = ctx.storage;
  snapshot_.Evict(ctx.now, storage, storage.resident_bytes());
  const bool keeps = AnyStartsOver(ctx.now) && !IsLogLong();
  if (log_.bytes() > storage.resident_bytes() && log_.base() == storage.snapshot_index() && !keeps)
    log_.Evict(std::min({applied, storage.durable_index(), log_.evicted() + kForgottenMax}), storage.resident_bytes());
  storage.reader().SetEvicted(log_.base(), log_.evicted());
  if (log_.evicted() == log_.base()) return storage.reader().DropEntries();
  bool reads = false;
  for (auto& [peer, progress] : progress_) {
    reads = reads || progress.next <= log_.evicted();
    if (storage.WantsSegmentsBack()) progress.recovering = false;
  }
  if (!reads) storage.reader().DropEntries();
}

void Raft::SendSnapshotChunks(Context& ctx, ReplicaId peer, bool heartbeat) {
  Progress& progress = progress_[peer];
  const Rope& state = progress.sending.state;
  const auto send = [&](uint64_t offset) -> v1::SnapshotChunk& {
    const SnapshotMeta& meta = progress.sending.meta;
    v1::SnapshotChunk& chunk = ctx.out.Send<v1::SnapshotChunk>(peer_conns_[peer]);
    chunk.set_term(term_.value());
    chunk.set_round(round_);
    chunk.set_last_index(meta.index.value());
    chunk.set_last_term(meta.term.value());
    chunk.set_cluster_time(meta.cluster_time);
    chunk.set_configuration(meta.configuration);
    chunk.set_total(state.size());
    chunk.set_offset(offset);
    chunk.set_checksum(state.checksum());
    return chunk;
  };
  const uint64_t before = progress.sent;
  // The first chunk goes alone: its response may say that the follower has more already.
  const size_t chunks_max = progress.offset == 0 ? 1 : kChunksInFlightMax;
  while (progress.sent < state.size() && progress.window.open() && progress.window.messages() < chunks_max) {
    std::string& data = *send(progress.sent).mutable_data();
    const uint64_t bytes = std::min<uint64_t>(options_.snapshot_chunk_bytes, progress.window.message_bytes());
    state.Visit(progress.sent, bytes, [&data](std::string_view part) { data.append(part); });
    progress.sent += data.size();
    progress.window.Sent(ctx.now, progress.sent, data.size(), round_);
  }
  if (heartbeat && progress.sent == before) send(state.size());
}

void Raft::OnSnapshotChunk(Context& ctx, ReplicaId from, ConnId conn, const v1::SnapshotChunk& chunk) {
  const Term theirs(chunk.term());
  const auto answer = [&](uint64_t next_offset, bool installed, After after) {
    v1::SnapshotReply& reply = ctx.out.Send<v1::SnapshotReply>(conn, after);
    reply.set_term(term_.value());
    reply.set_round(theirs == term_ && role_ == Role::kFollower ? chunk.round() : 0);
    reply.set_last_index(chunk.last_index());
    reply.set_next_offset(next_offset);
    reply.set_installed(installed);
  };
  if (theirs < term_ || (theirs == term_ && role_ == Role::kLeader)) {
    return answer(0, false, ctx.storage.Need(term_, LogIndex()));
  }
  if (theirs > term_ || role_ == Role::kCandidate) BecomeFollower(ctx, theirs, from);
  HeardFromLeader(ctx, from);
  const LogIndex index(chunk.last_index());
  const After term_durable = ctx.storage.Need(term_, LogIndex());
  if (!installing() && Holds(index, Term(chunk.last_term()))) {
    AdvanceCommit(ctx, index);
    return answer(chunk.total(), true, ctx.storage.Need(term_, index));
  }
  // The leader has nothing to send while a snapshot is being installed. If that is another one, it is told to start over later.
  if (Incoming() != nullptr) return answer(chunk.total(), false, term_durable);
  switch (incoming_.Take(chunk, conn)) {
    case SnapshotReceiver::Result::kMalformed:
      return ctx.out.probes().Reach(PROBE(kMalformedMessage));
    case SnapshotReceiver::Result::kRestart:
      ctx.out.probes().Reach(PROBE(kSnapshotRestarted));
      return answer(0, false, term_durable);
    case SnapshotReceiver::Result::kIncomplete:
      return answer(incoming_.received(), false, term_durable);
    case SnapshotReceiver::Result::kComplete:
      return;
  }
}

bool Raft::Holds(LogIndex index, Term term) const {
  return index <= commit_ || (log_.Knows(index) && log_.TermAt(index) == term);
}

void Raft::Install(Context& ctx) {
  BRAMAH_CHECK(Incoming() != nullptr && !Holds(Incoming()->meta.index, Incoming()->meta.term));
  snapshot_.Set(*Incoming());
  ctx.storage.InstallSnapshot(ctx.now, *Incoming(), ctx.out);
  incoming_.BeginInstall();
  const SnapshotMeta& meta = snapshot_.meta();
  log_.Reset(meta.index, meta.term, meta.cluster_time);
  changed_from_ = meta.index.Next();
  configurations_.Reset(meta.index, meta.configuration);
  AdvanceCommit(ctx, meta.index);
  ctx.out.probes().Reach(PROBE(kSnapshotInstalled));
  ctx.out.Event(CoreEvent::kSnapshotInstalled).index = meta.index;
}

void Raft::FinishInstall(Context& ctx) {
  if (role_ == Role::kFollower) {
    const LogIndex index = Incoming()->meta.index;
    v1::SnapshotReply& reply = ctx.out.Send<v1::SnapshotReply>(incoming_.conn(), ctx.storage.Need(term_, index));
    reply.set_term(term_.value());
    reply.set_round(0);  // the promise to its round was not made now
    reply.set_last_index(index.value());
    reply.set_next_offset(incoming_.received());
    reply.set_installed(true);
  }
  incoming_.Clear();
}

void Raft::OnSnapshotReply(Context& ctx, ReplicaId from, const v1::SnapshotReply& reply) {
  Progress& progress = *progress_.Find(from);  // OnMessage passes only the replies of members
  progress.heard_at = ctx.now;
  CountRound(progress, reply.round());
  if (progress.state != Progress::kSnapshot || LogIndex(reply.last_index()) != progress.sending.meta.index) return;
  if (reply.installed()) {
    progress.FinishSnapshot();
    SendHeartbeat(ctx, from);
    MaybeCommit(ctx);
    return;
  }
  const uint64_t arrived = reply.next_offset();
  if (arrived > progress.sending.state.size()) return;
  CreditMember(progress, progress.window.Acknowledged(ctx.now, arrived, QueueingMax(ElectionMin())));
  // The follower has started over, or a chunk was lost: a message of a later round has passed it.
  const bool lost = (arrived == 0 && progress.offset > 0) || progress.window.SentBefore(reply.round());
  SOMETIMES(ctx.out.probes(), kChunkResent, lost);
  if (lost) progress.Rewind(arrived);
  progress.offset = std::max(progress.offset, arrived);
  progress.sent = std::max(progress.sent, arrived);
  if (peer_conns_[from]) SendSnapshotChunks(ctx, from, /*heartbeat=*/false);
}

}  // namespace bramah::raft
