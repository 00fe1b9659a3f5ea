#include "sim/check/causes/compaction_checker.h"

#include <algorithm>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "core/replica/view.h"

namespace bramah::sim {
namespace {

// For each so many bytes of the state, the log may be as long again.
constexpr uint64_t kStateBytesPerLog = 768 << 10;
// A unit of the work of saving writes at least so much.
constexpr uint64_t kSavedBytesPerWork = 8;
// A log that is synced late waits for a second, once for the snapshot under way and once for the next.
constexpr Duration kLateSyncWaits = 2 * kSecond;
// After a full disk, storage waits so long before it writes a snapshot again.
constexpr Duration kFullDiskBackoff = kSecond;

}  // namespace

void CompactionChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  const bool failed = std::holds_alternative<DiskFailed>(step.input);
  if (failed || std::holds_alternative<DiskDone>(step.input)) --batches_;
  if (failed) retry_at_ = step.local + kFullDiskBackoff;
  const LogIndex compacted = FollowEffects(step);
  if (!view.ready) return;

  state_bytes_ = std::max(state_bytes_, view.cell->tree().bytes());
  const bool idle = batches_ == 0 && step.local >= retry_at_;
  const bool base_moved = base_ != view.log->base();
  base_ = view.log->base();
  // A snapshot begins when an entry is applied, and not while the one before is under way. The count of entries therefore starts
  // anew when the disk has become idle.
  if (compacted > compacted_ || base_moved || failed || storing_) {
    storing_ = !idle;
    compacted_ = std::max(compacted_, compacted);
    counts_from_ = view.applied;
    waited_ = 0;
    saving_pauses_ = 0;
  } else if (idle_since_ != kNever) {
    waited_ += step.local - idle_since_;
  }
  idle_since_ = idle && IsSnapshotDue(view) ? step.local : kNever;
  if (waited_ > kLateSyncWaits + saving_pauses_) CheckOverdue(step);
}

LogIndex CompactionChecker::FollowEffects(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  LogIndex compacted = view.ready ? view.log->base() : LogIndex();
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kDisk) {
      ++batches_;
      MeasureSnapshot(step.effects, ref);
    } else if (ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kSnapshotTaken) {
      step.Judged("cause.feature");
      // A leader may keep the entries for a follower, so its snapshot alone counts.
      if (view.role == replica::Role::kLeader) compacted = step.effects.event(ref).index;
    }
  }
  return compacted;
}

// A snapshot holds more than the tree, and the state may have shrunk since it was taken.
void CompactionChecker::MeasureSnapshot(const Effects& effects, Effects::Ref batch) {
  for (const FileOp& op : effects.file_ops(effects.disk(batch))) {
    const bool writes_snapshot = op.kind == FileOp::kWrite && op.file.kind == FileKind::kSnapshotTmp;
    const bool reads_snapshot = op.kind == FileOp::kRead && op.file.kind == FileKind::kSnapshot;
    if (writes_snapshot || reads_snapshot) state_bytes_ = std::max(state_bytes_, op.offset + op.length);
  }
}

bool CompactionChecker::IsSnapshotDue(const replica::ServerView& view) const {
  const uint64_t entries_max = settings_->snapshot_after_entries * (1 + state_bytes_ / kStateBytesPerLog);
  return view.applied > counts_from_ + entries_max;
}

void CompactionChecker::CheckOverdue(const ProcessStep& step) {
  std::string state;
  step.server->cell->Save(&state);
  state_bytes_ = std::max<uint64_t>(state_bytes_, state.size());
  const uint64_t parts = 1 + state_bytes_ / kSavedBytesPerWork / settings_->save_work_max;
  saving_pauses_ = settings_->save_pause * static_cast<Duration>(parts);
  if (waited_ <= kLateSyncWaits + saving_pauses_) return;

  const Duration waited = waited_;
  waited_ = 0;
  if (!IsSnapshotDue(*step.server)) return;  // The measured size may have raised the limit.
  step.Report("cause.feature/compaction", absl::StrCat("does not compact ", step.server->applied - compacted_,
                                                       " entries, although its disk was idle for ", TimeText(waited)));
}

}  // namespace bramah::sim
