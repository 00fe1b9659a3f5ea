// DirectoryReader: reads a data directory for recovery, a few files at a time. It keeps the newest whole snapshot and the entries
// of the log, but not the files: a log has much padding, and would be in memory twice [ST-22].
#ifndef BRAMAH_CORE_STORAGE_DIRECTORY_READER_H_
#define BRAMAH_CORE_STORAGE_DIRECTORY_READER_H_

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "core/base/blob.h"
#include "core/entry/entry.h"
#include "core/storage/segment_scan.h"

namespace bramah::storage {

// What a directory holds. Snapshots and segments are read only if the identity is whole.
struct FoundFiles {
  std::vector<FileInfo> files;
  std::optional<Blob> identity;
  std::array<std::optional<Blob>, 2> votes;
  std::optional<raft::Snapshot> snapshot;
  bool bad_snapshot = false;       // A newer snapshot file is unreadable.
  std::vector<SegmentScan> scans;  // In the order of their numbers.
};

class DirectoryReader {
 public:
  DirectoryReader() = default;
  explicit DirectoryReader(absl::Span<const FileInfo> files);

  // Asks for the next files: up to about `bytes_max`, or for one. False if all is read.
  bool NextBatch(uint64_t bytes_max, std::vector<FileOp>* ops);
  // `reads` are those of the batch.
  void Completed(absl::Span<const Blob> reads);
  FoundFiles& found() { return found_; }

 private:
  void Take(const FileInfo& file, const Blob& bytes);

  FoundFiles found_;
  std::optional<Owner> owner_;
  std::vector<FileInfo> wanted_;     // In the order of reading.
  size_t asked_ = 0;                 // The first of `wanted_` that no batch has.
  std::vector<FileInfo> snapshots_;  // That are not wanted unless a newer one is damaged; the oldest first.
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_DIRECTORY_READER_H_
