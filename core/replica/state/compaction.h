// Compaction: when the state is saved, and the log that it stands for forgotten.
//
// No step does much of it, whatever the size of the state: a part is saved every few milliseconds while entries go on being applied,
// and the log is forgotten a part at a time. When it begins depends on the log and on the snapshot before, which are the same on all
// replicas. So they save the state of the same index, and a follower that was being sent one goes on with that of another leader
//
#ifndef BRAMAH_CORE_REPLICA_STATE_COMPACTION_H_
#define BRAMAH_CORE_REPLICA_STATE_COMPACTION_H_

#include <algorithm>
#include <cstdint>

#include "core/base/time.h"
#include "core/cell/cell.h"
#include "core/entry/entry.h"
#include "core/raft/raft.h"
#include "core/replica/config.h"

namespace bramah::replica {

class Compaction {
 public:
  explicit Compaction(const ServerConfig* config) : config_(config) {}

  // The state is that of a snapshot of so many bytes; what was being saved is not any more.
  void Restart(uint64_t state_bytes);
  // Entry `index` was applied to `cell`.
  void OnApplied(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, LogIndex index);
  // A snapshot of entry `index` or of a later one is wanted soon, whatever the log is like. REQUIRES: the entry is applied.
  void Want(LogIndex index) { wanted_ = std::max(wanted_, index); }
  // Once at the end of each step. `cell` is the state after entry `applied`.
  void Continue(raft::Context& ctx, raft::Raft& raft, cell::Cell& cell, LogIndex applied);
  // When there is something to do next; kNever: not before something else happens.
  Time due() const { return stage_ == Stage::kSaving ? next_part_at_ : kNever; }

 private:
  enum class Stage : uint8_t {
    kNone,
    kSaving,   // the cell writes it
    kSaved,    // the log is not durable up to there, or the disk has another to write
    kStoring,  // storage makes it durable
  };
  bool IsDue() const;
  void Begin(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, LogIndex index, bool extra);
  void Store(raft::Context& ctx, const raft::Raft& raft);

  const ServerConfig* config_;
  Stage stage_ = Stage::kNone;
  Time next_part_at_ = 0;
  raft::Snapshot snapshot_;    // kSaving: only what it stands for
  LogIndex wanted_;           // no snapshot may be older for long
  bool extra_ = false;        // the one under way was wanted, or heals a file: the others are not to come at other indexes for its sake
  uint64_t state_bytes_ = 0;  // of the latest one that was due
  uint64_t entries_ = 0;      // applied since the state of which that was begun
  uint64_t bytes_ = 0;        // of these
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_STATE_COMPACTION_H_
