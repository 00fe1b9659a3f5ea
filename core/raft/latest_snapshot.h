// LatestSnapshot: the newest snapshot of a replica. A large state is in memory only while somebody asks for it [D-107].
#ifndef BRAMAH_CORE_RAFT_LATEST_SNAPSHOT_H_
#define BRAMAH_CORE_RAFT_LATEST_SNAPSHOT_H_

#include <cstdint>
#include <optional>

#include "core/base/time.h"
#include "core/entry/entry.h"
#include "core/storage/storage.h"

namespace bramah::raft {

class LatestSnapshot {
 public:
  void Set(const Snapshot& snapshot) {
    stored_ = {snapshot.meta, snapshot.state.size(), snapshot.state.checksum()};
    state_ = snapshot.state;
  }
  // Index 0: there is none.
  const SnapshotMeta& meta() const { return stored_.meta; }
  uint64_t state_bytes() const { return stored_.state_bytes; }

  // Nothing while the state is being read from the disk; ask again.
  std::optional<Snapshot> Load(Time now, storage::Storage& storage) {
    wanted_until_ = now + kWantedFor;
    if (!state_.has_value()) state_ = storage.reader().TakeState(stored_);
    if (!state_.has_value()) return std::nullopt;
    return Snapshot{stored_.meta, *state_};
  }

  // Frees a durable state of more than `resident_bytes`, unless it was asked for lately.
  void Evict(Time now, storage::Storage& storage, uint64_t resident_bytes) {
    if (now < wanted_until_ || stored_.state_bytes <= resident_bytes || storage.snapshot_index() != stored_.meta.index) return;
    state_.reset();
    storage.reader().DropState();
  }

 private:
  // Longer than any interval between two heartbeats, or between two requests for a backup.
  static constexpr Duration kWantedFor = 30 * kSecond;

  storage::StoredSnapshot stored_;
  std::optional<Rope> state_;
  Time wanted_until_ = INT64_MIN;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_LATEST_SNAPSHOT_H_
