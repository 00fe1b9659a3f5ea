#include "core/replica/state/saved_cell.h"

#include "absl/strings/str_cat.h"

namespace bramah::replica {

bool LoadCell(const raft::Snapshot& snapshot, cell::Cell& cell) {
  return cell.Load(snapshot.state.Whole().view()) && cell.last() <= cell.PositionOf(snapshot.meta.index) &&
         cell.time() <= snapshot.meta.cluster_time;
}

storage::Refusal NoCellIn(const raft::SnapshotMeta& meta) {
  return {HaltReason::kCorruptSnapshot,
          {absl::StrCat("the snapshot at index ", meta.index.value(), " contains no cell state that this release can read"),
           "run the release that wrote it, or see 'bramah members replace'"}};
}

std::optional<storage::Refusal> CheckSavedCell(const raft::Snapshot& snapshot) {
  const cell::Limits limits;
  cell::Cell cell(&limits, 0);
  if (LoadCell(snapshot, cell)) return std::nullopt;
  return NoCellIn(snapshot.meta);
}

}  // namespace bramah::replica
