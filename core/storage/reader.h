// Reader: reads old entries and the latest snapshot from the disk, after Raft has evicted them from memory [D-107].
//
// Callers ask in each step until they have their result. Storage gives the reader the bulk lane: NextBatch, then Completed.
#ifndef BRAMAH_CORE_STORAGE_READER_H_
#define BRAMAH_CORE_STORAGE_READER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "core/base/rope.h"
#include "core/entry/entry.h"
#include "core/storage/entry_index.h"

namespace bramah::storage {

// A snapshot without its state.
struct StoredSnapshot {
  raft::SnapshotMeta meta;
  uint64_t state_bytes = 0;
  uint64_t checksum = 0;
};

class Reader {
 public:
  // `batch_bytes`: about what one batch reads.
  explicit Reader(uint64_t batch_bytes) : batch_bytes_(batch_bytes) {}

  // The entries after `base` up to `upto` are committed, durable, and only on the disk. Their segments stay.
  void SetEvicted(LogIndex base, LogIndex upto);
  // Evicted entries from `first` on, valid until the next call; none while they are being read. One run is kept for each `peer`.
  absl::Span<const raft::Entry> Entries(ReplicaId peer, LogIndex first);
  // Frees the runs, and cancels their reads.
  void DropEntries() { runs_.clear(); }

  // The state of the snapshot, once; nothing while it is being read, or if it is not the latest on the disk.
  std::optional<Rope> TakeState(const StoredSnapshot& snapshot);
  // Frees what was read of a state, and reads no more.
  void DropState() { load_.reset(); }

  // ---- for Storage
  bool Needs(const EntryIndex& index, uint64_t segment) const;
  // `latest`: the index of the snapshot on the disk. False if nothing is to be read.
  bool NextBatch(const EntryIndex& index, LogIndex latest, std::vector<FileOp>* ops);
  // Returns the file that is damaged, if one is. That file is not read again, nor is any segment before it.
  std::optional<FileId> Completed(absl::Span<const Blob> reads);
  // The latest segment and snapshot in which damage was found; 0: none.
  uint64_t damaged_segment() const { return damaged_segment_; }
  LogIndex damaged_snapshot() const { return damaged_snapshot_; }
  void SnapshotReplaced() { damaged_snapshot_ = LogIndex(); }

 private:
  struct Run {
    LogIndex first;
    std::vector<raft::Entry> entries;  // empty: not read yet
  };
  struct Load {
    StoredSnapshot snapshot;
    RopeBuilder read = {};
    bool reading = false;
    std::optional<Rope> state = {};  // complete and verified
  };

  std::optional<FileId> CompletedState(const Blob& read);

  uint64_t batch_bytes_;
  LogIndex base_;
  LogIndex evicted_;
  std::map<ReplicaId, Run> runs_;
  std::optional<Load> load_;
  std::vector<Extent> reading_;  // by the latest batch; empty: that reads a state
  ReplicaId reading_for_;
  uint64_t damaged_segment_ = 0;
  LogIndex damaged_snapshot_;
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_READER_H_
