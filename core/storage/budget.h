// Budget: how a replica divides the room that it has on its volume, so that its own files never fill it [ST-19]. All sizes are
// bytes.
//
// Of 64 parts, three copies of the largest state take 51: a start may have to rewrite a snapshot while the one before is still
// there. That leaves the log 8 or more. It takes 2 more if a backlog has to be written before the next snapshot, and its current
// and next segments take 3. On a large volume the log follows the state instead, because a start has to load it [ST-22].
#ifndef BRAMAH_CORE_STORAGE_BUDGET_H_
#define BRAMAH_CORE_STORAGE_BUDGET_H_

#include <algorithm>
#include <cstdint>

#include "core/storage/format.h"

namespace bramah::storage {

class Budget {
 public:
  static constexpr uint64_t kLogBytes = 32 << 20;

  // `room`: the replica's own files and the free space, or 0 if that is unknown and sets no limit. `log_bytes`: what the log of
  // an empty state may take before a snapshot begins.
  explicit Budget(uint64_t room = 0, uint64_t log_bytes = kLogBytes)
      : part_(room == 0 ? uint64_t{1} << 50 : room / 64), log_bytes_(log_bytes) {}

  // The largest segment, and the most that writes in flight may take.
  uint64_t part() const { return part_; }
  // Entries that wait to be written.
  uint64_t backlog() const { return std::min(part_, log_bytes_); }
  // The state. What locks need may take a little more.
  uint64_t state(bool for_lock) const { return 16 * part_ + (for_lock ? part_ / 2 : 0); }
  // However large the state is, new sessions may take so much, and so may handles and results. A full cell can then be emptied.
  uint64_t session_reserve() const { return part_ / 4; }
  // With both reserves.
  uint64_t state_max() const { return 17 * part_; }
  // The number of uncommitted writes from each port. No snapshot can replace their entries, and each may take a block of a
  // replica's log.
  uint64_t uncommitted_writes() const { return std::max<uint64_t>(2 * part_ / kBlockBytes, 1); }
  // With so much log a snapshot begins. `snapshot`: the size of the latest one.
  uint64_t log_compacted(uint64_t snapshot) const { return std::min(4 * part_, log_bytes_ + snapshot + snapshot / 2); }
  // Beyond this a log waits for the snapshot that is under way. `snapshot`: the size of that or of the one before, if it is
  // larger.
  uint64_t log_max(uint64_t snapshot) const {
    return std::min(8 * part_ + state_max() - std::min(state_max(), snapshot), log_bytes_ + log_bytes_ / 2 + 2 * snapshot);
  }
  // Segments that only followers need, beside a log of `log` bytes.
  uint64_t log_kept(uint64_t snapshot, uint64_t log) const {
    const uint64_t both = 2 * log_bytes_ + 3 * snapshot;
    return std::min(4 * part_, both - std::min(both, log));
  }

 private:
  uint64_t part_;
  uint64_t log_bytes_;
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_BUDGET_H_
