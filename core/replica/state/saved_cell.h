// The cell that a snapshot holds, for a replica that starts and for people who want to know whether one could.
#ifndef BRAMAH_CORE_REPLICA_STATE_SAVED_CELL_H_
#define BRAMAH_CORE_REPLICA_STATE_SAVED_CELL_H_

#include <optional>

#include "core/cell/cell.h"
#include "core/entry/entry.h"
#include "core/storage/recovery.h"

namespace bramah::replica {

// Takes over the cell state that stands for the log up to `snapshot`'s index. False if the bytes are no such state; `cell` is
// then not to be used.
bool LoadCell(const raft::Snapshot& snapshot, cell::Cell& cell);

// Why no replica starts from a snapshot that LoadCell refuses.
storage::Refusal NoCellIn(const raft::SnapshotMeta& meta);

// The same if LoadCell refuses it, for who needs no cell.
std::optional<storage::Refusal> CheckSavedCell(const raft::Snapshot& snapshot);

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_STATE_SAVED_CELL_H_
