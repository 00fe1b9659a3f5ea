#include "sim/check/causes/resource_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/base/decision.h"

namespace bramah::sim {
namespace {

constexpr Duration kResourcesLookEvery = 100 * kMillisecond;
// A longer time between two steps may be a pause.
constexpr Duration kIdleStepMax = 250 * kMillisecond;
constexpr Duration kIdleDiskMax = 5 * kSecond;
// After a lack of space, the log's next segment waits for half as long.
constexpr Duration kSegmentRetry = 200 * kMillisecond;
// On a small volume the log may also wait for a snapshot, and for the removal of what that covers.
constexpr int kOvertakenMax = 12;
constexpr int kOvertakenOnVolumeMax = 48;
// The backlog, the writes in flight and the batch that is being written may each take 1/64 of a volume, and overshoot by an
// entry.
constexpr uint64_t kVolumesPerUnwritten = 16;
constexpr uint64_t kUnwrittenBytesMax = 128 << 20;

}  // namespace

void ResourceChecker::AfterStep(const ProcessStep& step) {
  Replica& own = replicas_[step.number - 1];
  const replica::ServerView& view = *step.server;
  if (std::holds_alternative<Boot>(step.input)) own = Replica();
  own.alive_at = step.at;
  if (settings_.syncs_every_second) CheckLateSync(step, own);
  CheckLag(step, own);
  // A replica evicts at the end of a batch of inputs, and a client's message may be in the middle of one.
  const MessageKind kind = step.received.message.kind;
  const bool settles = kind != MessageKind::kRequest && kind != MessageKind::kZkSegment && kind != MessageKind::kRelay;
  if (view.ready && settles && step.local >= own.next_look) {
    own.next_look = step.local + kResourcesLookEvery;
    CheckMemory(step, own);
    CheckState(step);
  }
  if (step.local < own.authority_until && view.role != replica::Role::kLeader) CheckStepDown(step, own);
  own.stepped_at = step.local;
  own.authority_until = view.authority_until;
  own.term = view.term;
  own.durable = view.durable;
}

void ResourceChecker::CheckLateSync(const ProcessStep& step, Replica& own) const {
  const replica::ServerView& view = *step.server;
  if (!view.ready) return;
  if (own.durable > own.synced && own.log_batches + own.bulk_batches == 0)
    own.unsynced_for += std::min(step.local - own.stepped_at, kIdleStepMax);
  const auto syncs_log = [](const FileOp& op) { return op.kind == FileOp::kSyncData && op.file.kind == FileKind::kSegment; };
  const bool syncs = std::ranges::any_of(step.effects.ops(), [&](Effects::Ref ref) {
    return ref.op == Effects::Op::kDisk && std::ranges::any_of(step.effects.file_ops(step.effects.disk(ref)), syncs_log);
  });
  if (syncs) step.Judged("resource.log_lag");
  if (syncs || step.Has(CoreEvent::kRecovered) || std::holds_alternative<DiskFailed>(step.input)) {
    own.synced = view.log->last();
    own.unsynced_for = 0;
  }
  own.synced = std::max(own.synced, view.log->base());
  if (own.unsynced_for <= kSecond + 2 * kIdleStepMax) return;
  step.Report("resource.log_lag", "has not synced its log, although its disk was idle for " + TimeText(own.unsynced_for));
}

// The rule counts batches and idle time, so it holds however slow the disk is.
void ResourceChecker::CheckLag(const ProcessStep& step, Replica& own) const {
  const replica::ServerView& view = *step.server;
  const auto* const done = std::get_if<DiskDone>(&step.input);
  const auto* const failed = std::get_if<DiskFailed>(&step.input);
  if (failed != nullptr) own.failed_at = step.local;
  if (own.log_batches + own.bulk_batches == 0) own.idle += std::min(step.local - own.stepped_at, kIdleStepMax);
  if (done != nullptr && done->reads.empty() && step.local > own.failed_at + kSegmentRetry) ++own.overtaken;
  const bool writing = own.log_batches > 0;
  const auto batches = [&own](Lane lane) -> int& { return lane == Lane::kLog ? own.log_batches : own.bulk_batches; };
  if (done != nullptr || failed != nullptr) --batches(done != nullptr ? done->lane : failed->lane);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kDisk) ++batches(step.effects.disk(ref).lane);
  }
  if (view.durable > own.durable) step.Judged("resource.log_lag");
  // An installed snapshot replaces the entries that wait.
  const bool waits = view.ready && view.durable < view.log->last() && !view.IsInstallingSnapshot();
  if (!waits || writing || failed != nullptr) {
    own.overtaken = 0;
    own.idle = 0;
  }
  if (own.idle <= kIdleDiskMax && own.overtaken <= (settings_.volume_bytes == 0 ? kOvertakenMax : kOvertakenOnVolumeMax)) return;
  step.Report("resource.log_lag", absl::StrCat("does not write the ", view.log->last() - view.durable,
                                               " entries that wait, although its disk has done ", std::exchange(own.overtaken, 0),
                                               " other batches and was idle for ", TimeText(std::exchange(own.idle, 0))));
}

void ResourceChecker::CheckMemory(const ProcessStep& step, Replica& own) const {
  const replica::ServerView& view = *step.server;
  const raft::Log& log = *view.log;
  uint64_t unwritten = 0;
  uint64_t largest = 0;
  for (LogIndex index = std::max(view.durable, log.evicted()).Next(); index <= log.last(); index = index.Next()) {
    unwritten += log.At(index).bytes().size();
    largest = std::max<uint64_t>(largest, log.At(index).bytes().size());
  }
  step.Judged("resource.memory");
  if (unwritten >
      3 * largest + (settings_.volume_bytes == 0 ? kUnwrittenBytesMax : settings_.volume_bytes / kVolumesPerUnwritten))
    step.Report("resource.memory", absl::StrCat("keeps a backlog of ", unwritten, " bytes that are not on its disk"));
  const bool follows = view.role != replica::Role::kLeader;
  const LogIndex evictable = std::exchange(own.evictable, follows ? std::min(view.applied, view.durable) : LogIndex());
  if (log.bytes() <= settings_.resident_bytes) return;
  if (!follows) return step.NotJudged("resource.memory", "a leader may keep more entries for a follower that recovers");
  if (evictable <= log.evicted()) return;
  uint64_t kept = 0;
  for (LogIndex index = log.evicted().Next(); index < evictable; index = index.Next()) kept += log.At(index).bytes().size();
  if (kept > settings_.resident_bytes)
    step.Report("resource.memory", absl::StrCat("keeps ", kept, " bytes of entries that it has applied and written"));
}

void ResourceChecker::CheckState(const ProcessStep& step) const {
  if (settings_.volume_bytes == 0) return;
  const cell::Cell& cell = *step.server->cell;
  const uint64_t bytes = cell.tree().bytes() + (cell.zookeeper() == nullptr ? 0 : cell.zookeeper()->tree().bytes());
  step.Judged("resource.disk");
  if (bytes > settings_.volume_bytes / 64 * 17)
    step.Report("resource.disk", absl::StrCat("has a state of ", bytes, " bytes, more than a quarter of its volume"));
}

// The replica has given up a valid leader lease. The others' signs of life were at most an election timeout old when a follower
// answered the round on which that lease rests.
void ResourceChecker::CheckStepDown(const ProcessStep& step, const Replica& own) const {
  const replica::ServerView& view = *step.server;
  const bool by_itself = std::holds_alternative<TimerFired>(step.input) || step.Received<v1::AppendReply>() != nullptr;
  const bool told = view.term != own.term || view.standing == v1::STANDING_REMOVED || step.Has(CoreEvent::kTransferred);
  if (!by_itself || told || step.doubted) return;
  const Time since = step.at - 3 * view.configuration->election_min_ns();
  const auto lives = [&](ReplicaId id) { return id.value() != step.number && replicas_[id.value() - 1].alive_at >= since; };
  step.Judged("cause.halt");
  if (view.durable >= view.log->last()) return step.Report("cause.halt/step_down", "steps down although its disk is up to date");
  if (!MayDecide(view.configuration, settings_.replicas, lives))
    step.Report("cause.halt/step_down", "steps down for its disk although the others cannot elect a successor");
}

}  // namespace bramah::sim
