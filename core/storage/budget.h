// Budget: how a replica divides its volume, so that its own files never fill it [ST-19]. All sizes are bytes.
//
// Of 64 parts, two copies of the largest state take 33: a start may have to rewrite a snapshot, which may be a leader's. The
// snapshot before it takes up to 16.5, and leaves the log 8 or more. The log takes 2 more if a backlog has to be written before
// the next snapshot, and its current and next segments take 3.
#ifndef BRAMAH_CORE_STORAGE_BUDGET_H_
#define BRAMAH_CORE_STORAGE_BUDGET_H_

#include <algorithm>
#include <cstdint>

#include "core/storage/format.h"

namespace bramah::storage {

class Budget {
 public:
  // `volume`: the size of the file system, or 0 if it is unknown and sets no limit.
  explicit Budget(uint64_t volume = 0) : part_(volume == 0 ? uint64_t{1} << 50 : volume / 64) {}

  // The largest segment, and the most that writes in flight may take.
  uint64_t part() const { return part_; }
  // Entries that wait to be written.
  uint64_t backlog() const { return std::min<uint64_t>(part_, 32 << 20); }
  // The state. Nodes that are made for locks may take a little more.
  uint64_t state(bool for_lock) const { return 16 * part_ + (for_lock ? part_ / 2 : 0); }
  // The number of uncommitted writes from each port. No snapshot can replace their entries, and each may take a block of a
  // replica's log.
  uint64_t uncommitted_writes() const { return std::max<uint64_t>(2 * part_ / kBlockBytes, 1); }
  // With so much log a snapshot begins.
  uint64_t log_compacted() const { return 4 * part_; }
  // Beyond this a log waits for the snapshot that is under way. `snapshot`: the size of that or of the one before, if it is
  // larger.
  uint64_t log_max(uint64_t snapshot) const { return 8 * part_ + state(true) - std::min(state(true), snapshot); }

 private:
  uint64_t part_;
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_BUDGET_H_
