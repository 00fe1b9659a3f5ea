#include "sim/check/causes/compaction_checker.h"

#include <algorithm>
#include <string>
#include <utility>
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
  LogIndex compacted = view.ready ? view.log->base() : LogIndex();
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kDisk) {
      ++batches_;
      // A snapshot has more than the tree, and the state may have shrunk since.
      for (const FileOp& op : step.effects.file_ops(step.effects.disk(ref))) {
        if (op.kind == FileOp::kWrite && op.file.kind == FileKind::kSnapshotTmp)
          state_bytes_ = std::max(state_bytes_, op.offset + op.length);
      }
    }
    // A leader may keep the entries for a follower.
    const bool taken = ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kSnapshotTaken;
    if (taken) step.Judged("cause.feature");
    if (taken && view.role == replica::Role::kLeader) compacted = step.effects.event(ref).index;
  }
  if (!view.ready) return;
  state_bytes_ = std::max(state_bytes_, view.cell->tree().bytes());
  // A snapshot begins when an entry is applied, and not while the one before is under way.
  const bool idle = batches_ == 0 && step.local >= retry_at_;
  const bool forgot = std::exchange(base_, view.log->base()) != view.log->base();
  if (compacted > compacted_ || forgot || failed || storing_) {
    storing_ = !idle;
    compacted_ = std::max(compacted_, compacted);
    applied_then_ = view.applied;
    waited_ = next_look_ = 0;
  } else if (idle_since_ != kNever) {
    waited_ += step.local - idle_since_;
  }
  idle_since_ = idle && IsDue(view) ? step.local : kNever;
  if (waited_ > kLateSyncWaits + next_look_) CheckOverdue(step);
}

bool CompactionChecker::IsDue(const replica::ServerView& view) const {
  return view.applied > applied_then_ + settings_->snapshot_after_entries * (1 + state_bytes_ / kStateBytesPerLog);
}

void CompactionChecker::CheckOverdue(const ProcessStep& step) {
  std::string state;
  step.server->cell->Save(&state);
  state_bytes_ = std::max<uint64_t>(state_bytes_, state.size());
  next_look_ = settings_->save_pause * static_cast<Duration>(1 + state_bytes_ / kSavedBytesPerWork / settings_->save_work_max);
  if (waited_ <= kLateSyncWaits + next_look_) return;
  const Duration waited = std::exchange(waited_, 0);
  if (!IsDue(*step.server)) return;
  step.Report("cause.feature", absl::StrCat("does not compact ", step.server->applied - compacted_,
                                            " entries, although its disk was idle for ", TimeText(waited)));
}

}  // namespace bramah::sim
