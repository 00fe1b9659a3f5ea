// Reclaimer: gives back the space of files that are no longer needed. That of a replaced snapshot is kept for the next [ST-10].
#ifndef BRAMAH_CORE_STORAGE_RECLAIMER_H_
#define BRAMAH_CORE_STORAGE_RECLAIMER_H_

#include <cstdint>
#include <vector>

#include "core/api/files.h"
#include "core/base/ids.h"
#include "core/storage/entry_index.h"
#include "core/storage/reader.h"

namespace bramah::storage {

class Reclaimer {
 public:
  void Remove(FileId file) { removals_.push_back(file); }
  // A snapshot covers the segment.
  void Cover(uint64_t segment) { covered_.push_back(segment); }
  // The covered segments that are still there, the oldest first.
  const std::vector<uint64_t>& covered() const { return covered_; }
  // Removes the covered segments that `reader` does not need, and takes them out of `index`.
  void RemoveCovered(const Reader& reader, EntryIndex& index);
  // The snapshot of this index has a durable successor, and becomes the reserve.
  void Replace(LogIndex snapshot) { replaced_ = snapshot; }
  // Also a snapshot that is about to become the reserve.
  void RemoveReserve();

  // False if there is nothing to do.
  bool NextBatch(std::vector<FileOp>* ops);

 private:
  std::vector<FileId> removals_;
  std::vector<uint64_t> covered_;
  LogIndex replaced_;  // of a snapshot that still has its name
  LogIndex reserve_;   // of one whose name is that of a temporary file
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_RECLAIMER_H_
