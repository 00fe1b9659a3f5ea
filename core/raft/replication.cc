// Log replication [Raft §5.3], commitment [Raft §5.4.2], batching and pipelining [Diss §10.2.2].
#include <algorithm>

#include "core/base/check.h"
#include "core/raft/quorum.h"
#include "core/raft/raft.h"

namespace bramah::raft {
namespace {

// The end of a probe sends a whole window again. If old acknowledgements could end it, each window would beget several more for
// as long as the follower lags. With only so many entries left that is harmless, and makes up for a lost probe sooner.
constexpr uint64_t kResentFreelyMax = 64;

// A response of a later round counts even if it brings no news, because the probe's entries may be lost.
bool PredatesProbe(const v1::AppendReply& success, const Progress& progress) {
  const LogIndex index(success.match_index());
  const bool awaits_entries = progress.window.messages() > 0 && !progress.window.SentBefore(success.round());
  return index <= progress.match && (awaits_entries || index.Next() < progress.next);
}

}  // namespace

void Raft::Replicate(Context& ctx) {
  if (role_ != Role::kLeader) return;
  ContinueChange(ctx);
  ChargeLaggards(ctx.now);
  if (EveryoneIsDue(ctx)) BeginRound(ctx);
  Carried latest;
  for (auto& [peer, progress] : progress_) {
    if (peer == options_.self) continue;
    while (IsDue(ctx, progress)) {
      const LogIndex before = progress.next;
      SendAppend(ctx, peer, /*heartbeat=*/false, latest);
      if (progress.next == before) break;  // unreachable, or a snapshot or the disk is needed
    }
  }
}

// Entries wait for this follower and may be sent without its word. Window: entries sent and not yet acknowledged. A lost message
// is noticed by the next one, whose previous index the follower cannot match.
bool Raft::IsDue(const Context& ctx, const Progress& progress) const {
  const uint64_t window = uint64_t{options_.append_inflight_max} * options_.append_entries_max;
  return progress.state == Progress::kReplicate && progress.next <= log_.last() && progress.next - progress.match <= window &&
         progress.window.open() && !IsAheadInVain(ctx, progress);
}

// The follower has all that the next commit needs, but that commit has waited long for this leader's disk. More entries would
// only fill the follower's volume: each message takes a block there, and no snapshot can replace them.
bool Raft::IsAheadInVain(const Context& ctx, const Progress& progress) const {
  const LogIndex awaited = std::max(commit_.Next(), term_start_);
  if (progress.match < awaited || progress.match < configured_at() || ctx.storage.durable_index() >= awaited) return false;
  return ClusterTime(ctx.now) - log_.TimeAt(awaited) > ElectionMin();
}

// Entries are about to go to every follower that is connected. That is as good as a round of heartbeats, so it counts as one and
// puts the next one off; were anybody left out, he would hear nothing for as long as others are written to. Nor is it put off
// while rounds are not being answered: a leader without a majority learns so from the heartbeat timer.
bool Raft::EveryoneIsDue(const Context& ctx) const {
  if (ctx.now - confirmed_at_ > ElectionMin()) return false;
  bool anyone = false;
  for (const auto& [peer, conn] : peer_conns_) {
    const Progress* const progress = progress_.Find(peer);
    if (!conn || progress == nullptr) continue;
    if (!IsDue(ctx, *progress) || progress->next <= log_.evicted()) return false;
    anyone = true;
  }
  return anyone;
}

void Raft::SendHeartbeat(Context& ctx, ReplicaId peer) {
  Carried latest;
  SendAppend(ctx, peer, /*heartbeat=*/true, latest);
}

void Raft::SendAppend(Context& ctx, ReplicaId peer, bool heartbeat, Carried& latest) {
  Progress& progress = progress_[peer];
  const ConnId conn = peer_conns_[peer];
  if (!conn) return;
  if (progress.state != Progress::kSnapshot && progress.next <= log_.base()) {
    BRAMAH_CHECK(snapshot_index() >= log_.base());
    const std::optional<Snapshot> snapshot = LoadSnapshot(ctx);
    if (!snapshot.has_value()) {
      if (heartbeat) latest = FillAppend(log_.base().Next(), {}, 0, ctx.out.Send<v1::AppendRequest>(conn));
      return;
    }
    ctx.out.probes().Reach(PROBE(kSnapshotSent));
    progress.StartSnapshot(*snapshot);
  }
  if (progress.state == Progress::kSnapshot) {
    latest = Carried();
    if (heartbeat) SendSnapshotChunks(ctx, peer, heartbeat);
    return;
  }
  absl::Span<const Entry> read;
  if (progress.state == Progress::kReplicate && progress.next <= log_.evicted()) {
    read = ctx.storage.reader().Entries(peer, progress.next);
    SOMETIMES(ctx.out.probes(), kEntriesFromDisk, !read.empty());
    if (read.empty() && !heartbeat) return;
  }
  // A heartbeat carries no entries while the link is full, or while those of a probe are on their way.
  const bool has_room = progress.state == Progress::kReplicate ? progress.window.open() : progress.window.messages() == 0;
  const bool carries = has_room && !IsAheadInVain(ctx, progress);
  const uint64_t bytes_max = carries ? std::min(options_.append_bytes_max, progress.window.message_bytes()) : 0;
  SOMETIMES(ctx.out.probes(), kWindowFull, !progress.window.open());
  const bool same = latest.first && latest.first == progress.next && latest.bytes <= bytes_max;
  if (same && (latest.end > latest.first || progress.next > log_.last())) {
    ctx.out.SendAgain(conn);
  } else {
    v1::AppendRequest& request = ctx.out.Send<v1::AppendRequest>(conn);
    latest = FillAppend(progress.next, read, bytes_max, request);
    request.set_stalled(IsStalledByDisk(ctx));
    request.set_urgent(ctx.now - confirmed_at_ > ElectionMin() / 2);
  }
  if (latest.end > latest.first) progress.window.Sent(ctx.now, latest.end.Prev().value(), latest.bytes, round_);
  // Optimistic only while the follower is known to follow; a probe repeats itself until it is answered.
  if (progress.state == Progress::kReplicate) progress.next = latest.end;
}

// Entries from `first` on, as many as one message may carry: one at least, unless `bytes_max` is 0. Evicted ones
// are taken from `read`, which begins at `first`.
Raft::Carried Raft::FillAppend(LogIndex first, absl::Span<const Entry> read, uint64_t bytes_max,
                               v1::AppendRequest& request) const {
  const LogIndex prev = first.Prev();
  request.set_term(term_.value());
  request.set_prev_index(prev.value());
  request.set_prev_term(log_.TermAt(prev).value());
  request.set_commit(commit_.value());
  request.set_round(round_);
  uint64_t bytes = 0;
  LogIndex index = first;
  while (bytes_max > 0 && index <= log_.last() && static_cast<uint32_t>(request.entries_size()) < options_.append_entries_max) {
    const bool evicted = index <= log_.evicted();
    if (evicted && index - first >= read.size()) break;
    const std::string_view entry = (evicted ? read[index - first] : log_.At(index)).bytes().view();
    if (request.entries_size() > 0 && bytes + entry.size() > bytes_max) break;
    request.add_entries(entry.data(), entry.size());
    bytes += entry.size();
    index = index.Next();
  }
  return {first, index, bytes};
}

void Raft::OnAppendRequest(Context& ctx, ReplicaId from, ConnId conn, const v1::AppendRequest& request) {
  const Term theirs(request.term());
  if (theirs < term_ || (theirs == term_ && role_ == Role::kLeader)) {
    SOMETIMES(ctx.out.probes(), kMalformedMessage, theirs == term_);  // two leaders in a term: never answer as if it were ours
    RefuseAppend(ctx, conn, request);
    return;
  }
  if (theirs > term_ || role_ == Role::kCandidate) BecomeFollower(ctx, theirs, from);
  HeardFromLeader(ctx, from);
  const LogIndex prev(request.prev_index());
  const bool covered = prev < log_.base();
  const bool matches = covered || (log_.Knows(prev) && log_.TermAt(prev) == Term(request.prev_term()));
  SOMETIMES(ctx.out.probes(), kAppendBelowSnapshot, covered);
  if (installing() || !matches || !StoreEntries(ctx, request)) {
    SOMETIMES(ctx.out.probes(), kAppendRejected, !matches);
    RefuseAppend(ctx, conn, request);
    return;
  }
  // Only what this message showed to be equal to the leader's log: our own tail behind it may be of another term.
  const LogIndex verified = prev + static_cast<uint64_t>(request.entries_size());
  AdvanceCommit(ctx, std::min(LogIndex(request.commit()), verified));
  const bool can_elect = request.stalled() && CallRoll(ctx);
  if (request.urgent() && verified > ctx.storage.durable_index()) AnswerRound(ctx, conn, request.round());
  v1::AppendReply& reply = ctx.out.Send<v1::AppendReply>(conn, ctx.storage.Need(term_, verified));
  reply.set_can_elect(can_elect);
  reply.set_term(term_.value());
  reply.set_round(request.round());
  reply.set_success(true);
  reply.set_match_index(verified.value());
  reply.set_cell_id(cell_id_);
}

// The promise to the leader is kept in memory, so this reply waits only until the term is durable.
void Raft::AnswerRound(Context& ctx, ConnId conn, uint64_t round) {
  v1::AppendReply& reply = ctx.out.Send<v1::AppendReply>(conn, ctx.storage.Need(term_, LogIndex()));
  reply.set_term(term_.value());
  reply.set_round(round);
  reply.set_waits_for_disk(true);
}

void Raft::RefuseAppend(Context& ctx, ConnId conn, const v1::AppendRequest& request) {
  const LogIndex before(request.prev_index() == 0 ? 0 : request.prev_index() - 1);
  const LogIndex guess = BackOver(before, Term(request.prev_term()));
  v1::AppendReply& reply = ctx.out.Send<v1::AppendReply>(conn, ctx.storage.Need(term_, LogIndex()));
  reply.set_term(term_.value());
  // A message of a deposed leader was not accepted: no promise was made to its round.
  reply.set_round(Term(request.term()) == term_ && role_ == Role::kFollower ? request.round() : 0);
  reply.set_hint_index(guess.value());
  reply.set_hint_term(log_.TermAt(guess).value());
}

// The largest known index <= `from` whose term is at most `term`: skips whole conflicting terms per refusal.
LogIndex Raft::BackOver(LogIndex from, Term term) const {
  LogIndex index = std::max(std::min(from, log_.last()), log_.base());
  while (index > log_.base() && log_.TermAt(index) > term) index = index.Prev();
  return index;
}

// Appends what is new and replaces what conflicts; entries that are already there stay, because a short old message may arrive
// after a longer newer one. False if an entry is impossible, or finds the backlog full [ST-20]: those before it are stored, and
// nothing is acknowledged.
bool Raft::StoreEntries(Context& ctx, const v1::AppendRequest& request) {
  LogIndex index(request.prev_index());
  for (const std::string& bytes : request.entries()) {
    index = index.Next();
    if (index <= log_.base()) continue;
    if (index > log_.last() && ctx.storage.backlogged()) return false;
    std::optional<Entry> entry = Entry::Parse(Blob(bytes));
    const LogIndex before = std::min(index.Prev(), log_.last());
    const bool possible = entry.has_value() && entry->term() <= Term(request.term()) &&
                          entry->term() >= log_.TermAt(before) && entry->cluster_time() >= log_.TimeAt(before);
    if (!possible) {
      ctx.out.probes().Reach(PROBE(kMalformedMessage));
      return false;
    }
    if (index <= log_.last()) {
      if (log_.TermAt(index) == entry->term()) continue;
      if (index <= commit_) {
        ctx.out.probes().Reach(PROBE(kMalformedMessage));
        return false;
      }
      ctx.out.probes().Reach(PROBE(kAppendConflict));
      TruncateLog(index);
    }
    AppendToLog(*std::move(entry));
    ctx.storage.Append(index, absl::MakeConstSpan(&log_.At(index), 1));
  }
  return true;
}

void Raft::OnAppendReply(Context& ctx, ReplicaId from, const v1::AppendReply& reply) {
  Progress& progress = *progress_.Find(from);  // OnMessage passes only the replies of members
  CountRound(progress, reply.round());
  if (reply.waits_for_disk()) return;
  progress.heard_at = ctx.now;
  if (progress.state == Progress::kSnapshot) return;
  if (reply.success()) {
    if (LogIndex(reply.match_index()) > log_.last()) {
      ctx.out.probes().Reach(PROBE(kMalformedMessage));
      return;
    }
    const bool was_probe = progress.state == Progress::kProbe;
    if (was_probe && log_.last() - progress.match > kResentFreelyMax && PredatesProbe(reply, progress)) return;
    CreditMember(progress, progress.window.Acknowledged(ctx.now, reply.match_index(), QueueingMax(ElectionMin())));
    progress.Matched(LogIndex(reply.match_index()));
    if (progress.match >= commit_) progress.recovering = false;
    if (progress.match >= commit_) progress.CaughtUp(ctx.now);
    const bool news = progress.match > commit_;
    if (was_probe && progress.next <= log_.last()) {
      Carried latest;
      SendAppend(ctx, from, /*heartbeat=*/false, latest);
    }
    if (news) MaybeCommit(ctx);
    if (!reply.can_elect() || reply.round() < confirmed_round_) return;
    // A follower that lacks the latest configuration has counted the wrong members.
    if (LogIndex(reply.match_index()) >= configured_at() && IsStalledByDisk(ctx)) BecomeFollower(ctx, term_, ReplicaId());
    return;
  }
  // A refusal that is older than what we know by now says nothing.
  if (LogIndex(reply.hint_index()) < progress.match) return;
  LogIndex guess = std::min(LogIndex(reply.hint_index()), log_.last());
  if (progress.state == Progress::kProbe && guess.Next() >= progress.next) return;
  while (guess > log_.base() && log_.TermAt(guess) > Term(reply.hint_term())) guess = guess.Prev();
  progress.Refused(guess);
  SendHeartbeat(ctx, from);
}

void Raft::MaybeCommit(Context& ctx) {
  if (role_ != Role::kLeader || commit_ == log_.last()) return;
  const LogIndex own = std::min(ctx.storage.durable_index(), log_.last());
  const LogIndex reached = ReachedByQuorum<LogIndex>(configuration(), refinements().commit_quorum, [&](ReplicaId id) {
    const Progress* const progress = progress_.Find(id);
    return id == options_.self ? own : progress == nullptr ? LogIndex() : progress->match;
  });
  if (reached <= commit_) return;
  // Entries of earlier terms are committed only by a later one of our own [Raft §5.4.2].
  if (log_.TermAt(reached) != term_) {
    ctx.out.probes().Reach(PROBE(kOldTermEntryHeldBack));
    return;
  }
  SOMETIMES(ctx.out.probes(), kLeaderCommitsBeforeOwnSync, reached > own);
  AdvanceCommit(ctx, reached);
}

}  // namespace bramah::raft
