// Snapshot files: their bytes, and the sequence of batches that makes one durable without ever endangering the previous one.
#ifndef BRAMAH_CORE_STORAGE_SNAPSHOT_FILE_H_
#define BRAMAH_CORE_STORAGE_SNAPSHOT_FILE_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "core/base/blob.h"
#include "core/entry/entry.h"
#include "core/storage/format.h"

namespace bramah::storage {

// What one batch of a snapshot writes or reads back: the log's allocations on the same lane wait at most for so much.
inline constexpr uint64_t kSnapshotChunkBytes = 1 << 20;

// The bytes in front of the state.
Blob EncodeSnapshotHeader(const Owner& owner, const raft::SnapshotMeta& meta, uint64_t state_bytes, uint64_t state_checksum);
// A snapshot file, whoever wrote it; null if `bytes` are none, or damaged.
struct OwnedSnapshot {
  Owner owner;
  raft::Snapshot snapshot;
};
std::optional<OwnedSnapshot> ReadSnapshotFile(std::string_view bytes);
// Null unless `bytes` is a whole, undamaged snapshot file of `owner` whose index is `index`.
std::optional<raft::Snapshot> ParseSnapshotFile(const Owner& owner, LogIndex index, std::string_view bytes);
// Whether `bytes` is the file of that snapshot. It makes no copy.
bool IsSnapshotFile(const Owner& owner, const raft::Snapshot& snapshot, std::string_view bytes);
// These are the parts of a file whose state has not been checked.
struct SnapshotParts {
  Owner owner;
  raft::SnapshotMeta meta;
  uint64_t state_bytes = 0;
  uint64_t checksum = 0;
  std::string_view state;  // This is all that follows the header.
};
// Returns null if the header is damaged or cut off. The first bytes of a file are enough.
std::optional<SnapshotParts> SplitSnapshotFile(std::string_view bytes);

// Writes `snapshot` to its file, durably but for the final directory sync.
void AppendSnapshotFile(const Owner& owner, const raft::Snapshot& snapshot, std::vector<FileOp>* ops);

// Writes one snapshot: temporary file in chunks, each synced; rename; directory sync; reading back. Give it the bulk lane
// whenever it is idle: NextBatch, and Completed when the batch is done, until `state` is no longer kWriting.
class SnapshotWriter {
 public:
  enum class State : uint8_t {
    kWriting,
    kVerified,   // durable, and what was read back is what was written
    kDifferent,  // the disk returned something else
  };

  // `chunk_bytes`: what one batch writes or reads back.
  SnapshotWriter(const Owner& owner, raft::Snapshot snapshot, uint64_t chunk_bytes);

  State state() const { return state_; }
  const raft::SnapshotMeta& meta() const { return snapshot_.meta; }
  uint64_t state_bytes() const { return snapshot_.state.size(); }
  // Of writing and reading back together.
  uint64_t percent_left() const { return 100 - 50 * (written_ + verified_) / total(); }
  // REQUIRES: state() == kWriting and no batch in flight.
  void NextBatch(std::vector<FileOp>* ops);
  // `reads` are those of the batch.
  void Completed(absl::Span<const Blob> reads);
  // After a batch that failed: the next one is the first.
  void BeginAnew() { written_ = verified_ = reading_ = 0; }

 private:
  uint64_t total() const { return header_.size() + snapshot_.state.size(); }
  bool Matches(std::string_view read) const;
  void AppendChunk(std::vector<FileOp>* ops);

  raft::Snapshot snapshot_;
  Blob header_;
  FileId file_;
  FileId temporary_;
  uint64_t chunk_bytes_;
  State state_ = State::kWriting;
  uint64_t written_ = 0;   // bytes given to the disk
  uint64_t verified_ = 0;  // bytes read back
  uint64_t reading_ = 0;   // bytes that the batch in flight reads
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_SNAPSHOT_FILE_H_
