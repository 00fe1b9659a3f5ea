#include "core/replica/state/compaction.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"

namespace bramah::replica {
void Compaction::Restart(uint64_t state_bytes) {
  *this = Compaction(config_);
  state_bytes_ = state_bytes;
}

// The larger the state, the more it costs to save it, and the longer it takes to load it anyway.
bool Compaction::IsDue() const {
  const uint64_t times = 1 + state_bytes_ / config_->snapshot_growth_bytes;
  return entries_ / times >= config_->snapshot_after_entries || bytes_ / times >= config_->snapshot_after_bytes;
}

void Compaction::Begin(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, LogIndex index, bool extra) {
  BRAMAH_CHECK(stage_ == Stage::kNone);
  const raft::Log& log = raft.log();
  snapshot_.meta = {index, log.TermAt(index), log.TimeAt(index), raft.EncodedConfigurationAt(index)};
  cell.BeginSaving();
  stage_ = Stage::kSaving;
  next_part_at_ = ctx.now;
  extra_ = extra;
  if (!extra) entries_ = bytes_ = 0;
  ctx.storage.ExpectSnapshot(index, std::max(raft.snapshot_bytes(), cell.StoredBytes()));
}

void Compaction::OnApplied(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, LogIndex index) {
  ++entries_;
  bytes_ += raft.log().At(index).bytes().size();
  if (stage_ == Stage::kNone && IsDue()) Begin(ctx, raft, cell, index, /*extra=*/false);
}

void Compaction::Continue(raft::Context& ctx, raft::Raft& raft, cell::Cell& cell, LogIndex applied) {
  BRAMAH_CHECK(wanted_ <= applied);
  raft.ForgetLog();
  if (stage_ == Stage::kStoring && !ctx.storage.saving()) {
    raft.Compact(snapshot_);
    ctx.storage.reader().DropState();
    snapshot_ = raft::Snapshot();
    stage_ = Stage::kNone;
  }
  if (stage_ == Stage::kNone) {
    // With few writes at a time each takes a block, so a log can be long before a snapshot is due.
    const uint64_t room = ctx.storage.budget().log_compacted(state_bytes_);
    const bool long_log = ctx.storage.log_bytes() >= room && applied > raft.snapshot_index();
    if (long_log || wanted_ > raft.snapshot_index() || ctx.storage.NeedsHealing(applied)) Begin(ctx, raft, cell, applied, !long_log);
  }
  if (stage_ == Stage::kSaving && ctx.now >= next_part_at_) {
    next_part_at_ = ctx.now + (ctx.storage.LogAwaitsSnapshot() ? 0 : config_->save.pause);
    if (std::optional<Rope> state = cell.SaveMore(config_->save.work_max)) {
      snapshot_.state = *std::move(state);
      if (!extra_) state_bytes_ = snapshot_.state.size();
      stage_ = Stage::kSaved;
    }
  }
  if (stage_ == Stage::kSaved) Store(ctx, raft);
}

// Only what is applied and durable here may stand for the log [ST-15].
void Compaction::Store(raft::Context& ctx, const raft::Raft& raft) {
  if (ctx.storage.saving() || raft.installing() || snapshot_.meta.index > ctx.storage.durable_index()) return;
  ctx.storage.SaveSnapshot(ctx.now, snapshot_, ctx.out);
  stage_ = Stage::kStoring;
  ctx.out.probes().Reach(PROBE(kSnapshotTaken));
  ctx.out.Event(CoreEvent::kSnapshotTaken).index = snapshot_.meta.index;
}

}  // namespace bramah::replica
