// SnapshotReceiver: a follower's side of a snapshot transfer [Raft §7], from the first chunk until the snapshot is installed.
#ifndef BRAMAH_CORE_RAFT_SNAPSHOT_RECEIVER_H_
#define BRAMAH_CORE_RAFT_SNAPSHOT_RECEIVER_H_

#include <cstdint>

#include "absl/container/btree_map.h"
#include "core/base/ids.h"
#include "core/base/rope.h"
#include "core/entry/entry.h"
#include "core/wire/wire.pb.h"

namespace bramah::raft {

// Chunks that a leader has in flight at most, and so that a follower keeps out of order.
inline constexpr size_t kChunksInFlightMax = 8;

class SnapshotReceiver {
 public:
  enum class Result : uint8_t {
    kMalformed,   // no correct leader sends this
    kRestart,     // it belongs to a snapshot whose beginning is missing, or the checksum is wrong
    kIncomplete,  // see received()
    kComplete,    // see complete()
  };

  // A chunk at offset 0 of another snapshot replaces what was received. REQUIRES: complete() is null.
  Result Take(const v1::SnapshotChunk& chunk, ConnId conn);
  // Forgets the transfer.
  void Clear() { *this = SnapshotReceiver(); }
  // REQUIRES: complete() is not null.
  void BeginInstall() { installing_ = true; }

  // Bytes from the beginning, without a gap.
  uint64_t received() const { return complete_ ? total_ : bytes_.size(); }
  // Null until the last chunk has arrived.
  const Snapshot* complete() const { return complete_ ? &snapshot_ : nullptr; }
  bool installing() const { return installing_; }
  // On which the last chunk arrived.
  ConnId conn() const { return conn_; }

 private:
  friend class Untimed;

  Snapshot snapshot_;
  RopeBuilder bytes_;
  absl::btree_map<uint64_t, Blob> ahead_;  // chunks after a gap, by offset
  uint64_t total_ = 0;
  uint64_t checksum_ = 0;
  ConnId conn_;
  bool complete_ = false;
  bool installing_ = false;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_SNAPSHOT_RECEIVER_H_
