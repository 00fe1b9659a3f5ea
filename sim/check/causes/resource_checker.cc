#include "sim/check/causes/resource_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/base/decision.h"

namespace bramah::sim {
namespace {

// Memory and state are checked at most this often, because the check walks the log.
constexpr Duration kResourceSamplePeriod = 100 * kMillisecond;
// At most this much of the time between two steps counts as idle, because the process may have been paused for the rest.
constexpr Duration kIdleStepMax = 250 * kMillisecond;
// The disk may be idle for this long while entries wait to be written.
constexpr Duration kIdleDiskMax = 5 * kSecond;
// The disk may be idle for this long while written entries wait for a sync that is due every second.
constexpr Duration kUnsyncedIdleMax = kSecond + 2 * kIdleStepMax;
// Other batches may overtake the log for this long after a failure. After a lack of space, a replica waits for half as long
// before it tries to make the log's next segment again.
constexpr Duration kSegmentRetry = 200 * kMillisecond;
// This many other batches may be written while entries wait.
constexpr int kOvertakenMax = 12;
// At its limit, the log may also wait for a snapshot, and for the removal of the segments that it covers.
constexpr int kOvertakenAtLimitMax = 48;
// Unwritten entries are in three places: the backlog, the writes in flight and the batch that is being written. Each may take
// 1/64 of the volume, and overshoot that by one entry. Together they may take 1/16 of the volume and three entries.
constexpr uint64_t kVolumesPerUnwritten = 16;
constexpr uint64_t kUnwrittenOvershootEntries = 3;
// The bound on unwritten entries if the volume has no size.
constexpr uint64_t kUnwrittenBytesMax = 128 << 20;

// Returns whether the replica has evicted what it can after this step. It evicts at the end of a batch of inputs, and a client's
// message may be in the middle of a batch.
bool EndsInputBatch(const ProcessStep& step) {
  const MessageKind kind = step.received.message.kind;
  return kind != MessageKind::kRequest && kind != MessageKind::kZkSegment && kind != MessageKind::kRelay;
}

// Returns whether the step asks the disk to sync a segment of the log.
bool SyncsLogSegment(const ProcessStep& step) {
  const auto is_log_sync = [](const FileOp& op) { return op.kind == FileOp::kSyncData && op.file.kind == FileKind::kSegment; };
  return std::ranges::any_of(step.effects.ops(), [&](Effects::Ref ref) {
    return ref.op == Effects::Op::kDisk && std::ranges::any_of(step.effects.file_ops(step.effects.disk(ref)), is_log_sync);
  });
}

}  // namespace

Duration ResourceChecker::Replica::IdleUntil(Time now) const {
  return log_batches + bulk_batches == 0 ? std::min(now - stepped_at, kIdleStepMax) : 0;
}

void ResourceChecker::AfterStep(const ProcessStep& step) {
  Replica& own = replicas_[step.number - 1];
  const replica::ServerView& view = *step.server;
  if (std::holds_alternative<Boot>(step.input)) own = Replica();
  own.alive_at = step.at;
  if (settings_.syncs_every_second) CheckLateSync(step, own);
  CheckLag(step, own);
  if (settings_.volume_bytes != 0) CheckSnapshot(step);
  if (view.ready && EndsInputBatch(step) && step.local >= own.next_sample) {
    own.next_sample = step.local + kResourceSamplePeriod;
    CheckBacklog(step);
    CheckEviction(step, own);
    CheckState(step);
  }
  const bool gives_up_lease = step.local < own.authority_until && view.role != replica::Role::kLeader;
  if (gives_up_lease) CheckStepDown(step, own);
  if (!gives_up_lease && own.authority_until != 0 && view.role != replica::Role::kLeader) CheckLostQuorum(step, own);
  FollowRounds(step, own);
  own.stepped_at = step.local;
  own.authority_until = view.authority_until;
  own.term = view.term;
  own.durable = view.durable;
}

void ResourceChecker::CheckLateSync(const ProcessStep& step, Replica& own) const {
  const replica::ServerView& view = *step.server;
  if (!view.ready) return;
  if (own.durable > own.synced) own.unsynced_for += own.IdleUntil(step.local);
  const bool syncs = SyncsLogSegment(step);
  if (syncs) step.Judged("resource.log_lag");
  if (syncs || step.Has(CoreEvent::kRecovered) || std::holds_alternative<DiskFailed>(step.input)) {
    own.synced = view.log->last();
    own.unsynced_for = 0;
  }
  // Entries that a snapshot has replaced need no sync.
  own.synced = std::max(own.synced, view.log->base());
  if (own.unsynced_for <= kUnsyncedIdleMax + settings_.slowed_for) return;
  step.Report("resource.log_lag", "has not synced its log, although its disk was idle for " + TimeText(own.unsynced_for));
}

void ResourceChecker::CheckLag(const ProcessStep& step, Replica& own) const {
  const replica::ServerView& view = *step.server;
  const bool was_writing_log = own.log_batches > 0;
  own.idle += own.IdleUntil(step.local);
  const auto* const failed = std::get_if<DiskFailed>(&step.input);
  if (failed != nullptr) {
    own.failed_at = step.local;
    --own.BatchesIn(failed->lane);
  } else if (const auto* const done = std::get_if<DiskDone>(&step.input)) {
    if (done->reads.empty() && step.local > own.failed_at + kSegmentRetry) ++own.overtaken;
    --own.BatchesIn(done->lane);
  }
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kDisk) ++own.BatchesIn(step.effects.disk(ref).lane);
  }

  if (view.durable > own.durable) step.Judged("resource.log_lag");
  // An installed snapshot replaces the entries that wait.
  const bool entries_wait = view.ready && view.durable < view.log->last() && !view.IsInstallingSnapshot();
  if (entries_wait && !was_writing_log && failed == nullptr) {
    const int overtaken_max = settings_.volume_bytes != 0 || settings_.has_scaled_limits ? kOvertakenAtLimitMax : kOvertakenMax;
    if (own.idle <= kIdleDiskMax && own.overtaken <= overtaken_max) return;
    step.Report("resource.log_lag", absl::StrCat("does not write the ", view.log->last() - view.durable,
                                                 " entries that wait, although its disk has done ", own.overtaken,
                                                 " other batches and was idle for ", TimeText(own.idle)));
  }
  // The counts start again when no entry is neglected, and after a report.
  own.overtaken = 0;
  own.idle = 0;
}

void ResourceChecker::CheckBacklog(const ProcessStep& step) const {
  const raft::Log& log = *step.server->log;
  uint64_t unwritten = 0;
  uint64_t largest = 0;
  for (LogIndex index = std::max(step.server->durable, log.evicted()).Next(); index <= log.last(); index = index.Next()) {
    const uint64_t size = log.At(index).bytes().size();
    unwritten += size;
    largest = std::max(largest, size);
  }
  step.Judged("resource.memory");
  const uint64_t budget = settings_.volume_bytes == 0 ? kUnwrittenBytesMax : settings_.volume_bytes / kVolumesPerUnwritten;
  if (unwritten > budget + kUnwrittenOvershootEntries * largest) {
    step.Report("resource.memory", absl::StrCat("keeps a backlog of ", unwritten, " bytes that are not on its disk"));
  }
}

void ResourceChecker::CheckEviction(const ProcessStep& step, Replica& own) const {
  const replica::ServerView& view = *step.server;
  const raft::Log& log = *view.log;
  const bool leads = view.role == replica::Role::kLeader;
  const LogIndex was_evictable = own.evictable;
  own.evictable = leads ? LogIndex() : std::min(view.applied, view.durable);
  if (log.bytes() <= settings_.resident_bytes) return;
  if (leads) return step.NotJudged("resource.memory", "a leader may keep more entries for a follower that recovers");
  if (was_evictable <= log.evicted()) return;
  uint64_t kept = 0;
  for (LogIndex index = log.evicted().Next(); index < was_evictable; index = index.Next()) kept += log.At(index).bytes().size();
  if (kept > settings_.resident_bytes) {
    step.Report("resource.memory", absl::StrCat("keeps ", kept, " bytes of entries that it has applied and written"));
  }
}

void ResourceChecker::CheckState(const ProcessStep& step) const {
  if (settings_.volume_bytes == 0) return;
  const cell::Cell& cell = *step.server->cell;
  const uint64_t znode_bytes = cell.zookeeper() == nullptr ? 0 : cell.zookeeper()->tree().bytes();
  const uint64_t bytes = cell.tree().bytes() + znode_bytes;
  // The state may take a quarter of the volume, and the writes in flight may add 1/64 to that [ST-19, ST-20].
  const uint64_t bytes_max = settings_.volume_bytes / 64 * 17;
  step.Judged("resource.disk");
  if (bytes > bytes_max) {
    step.Report("resource.disk", absl::StrCat("has a state of ", bytes, " bytes, more than a quarter of its volume"));
  }
}

// Sessions may take another 1/64 of the volume, and so may the writes in flight [ST-19].
void ResourceChecker::CheckSnapshot(const ProcessStep& step) const {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kDisk) continue;
    for (const FileOp& op : step.effects.file_ops(step.effects.disk(ref))) {
      if (op.file.kind != FileKind::kSnapshotTmp || op.offset + op.length <= settings_.volume_bytes / 64 * 18) continue;
      return step.Report("resource.disk/snapshot", absl::StrCat("writes a snapshot of ", op.offset + op.length,
                                                                " bytes, far more than a quarter of its volume"));
    }
  }
}

void ResourceChecker::CheckStepDown(const ProcessStep& step, const Replica& own) const {
  const replica::ServerView& view = *step.server;
  const bool decides_itself = std::holds_alternative<TimerFired>(step.input) || step.Received<v1::AppendReply>() != nullptr;
  const bool has_other_cause =
      view.term != own.term || view.standing == v1::STANDING_REMOVED || step.Has(CoreEvent::kTransferred) || step.doubted;
  if (!decides_itself || has_other_cause) return;
  step.Judged("cause.halt");
  if (std::min(view.durable, view.commit) >= view.log->last()) {
    return step.Report("cause.halt/step_down", "steps down although no entry waits for a disk");
  }

  // The others' signs of life were at most an election timeout old when a follower answered the round on which the lease rests.
  // The lease lasts for another election timeout, and a third is allowed as a margin.
  const Time alive_since = step.at - 3 * view.configuration->election_min_ns();
  const auto is_other_and_alive = [&](ReplicaId id) {
    return id.value() != step.number && replicas_[id.value() - 1].alive_at >= alive_since;
  };
  if (!settings_.quorums.AreBothMet(view.configuration, settings_.replicas, is_other_and_alive)) {
    step.Report("cause.halt/step_down", "steps down for its disk although the others cannot elect a successor");
  }
}

void ResourceChecker::CheckLostQuorum(const ProcessStep& step, const Replica& own) const {
  if (!std::holds_alternative<TimerFired>(step.input) || step.server->term != own.term || step.Has(CoreEvent::kTransferred))
    return;
  step.Judged("cause.halt");
  const auto would_answer = [&](ReplicaId id) {
    const Replica& other = replicas_[id.value() - 1];
    return id.value() == step.number || (other.term == own.term && other.unanswered_round > own.leased_round);
  };
  if (!settings_.quorums.AreBothMet(step.server->configuration, settings_.replicas, would_answer)) return;
  step.Report("cause.halt/step_down", "steps down because followers that hear it wait for their disks");
}

void ResourceChecker::FollowRounds(const ProcessStep& step, Replica& own) {
  const replica::ServerView& view = *step.server;
  if (step.local < view.authority_until) {
    step.ForEachSent<v1::AppendRequest>([&own](ConnId, const v1::AppendRequest& sent) { own.leased_round = sent.round(); });
  }
  if (view.term != own.term || view.durable != own.durable) own.unanswered_round = 0;
  if (step.Received<v1::AppendRequest>() == nullptr) return;
  const bool has_durable_term = view.log->Knows(view.durable) && view.log->TermAt(view.durable) == view.term;
  uint64_t round = 0;
  bool leaves = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kSend || step.effects.send(ref).kind != MessageKind::kAppendReply) continue;
    round = static_cast<const v1::AppendReply*>(step.effects.send(ref).body)->round();
    leaves = leaves || step.effects.send(ref).after.log == 0;
  }
  if (round != 0) own.unanswered_round = has_durable_term && !leaves ? round : 0;
}

}  // namespace bramah::sim
