// Applier: brings the cell's state up to the committed log, from entries or from a snapshot. It owns the applied index and all
// that follows it: saving snapshots, exporting them for backups, and comparing the state with that of other replicas [D-60].
//
// Every call must be given the same Raft and the same cell, and nothing else may change that cell.
#ifndef BRAMAH_CORE_REPLICA_STATE_APPLIER_H_
#define BRAMAH_CORE_REPLICA_STATE_APPLIER_H_

#include <optional>

#include "absl/functional/function_ref.h"
#include "core/cell/cell.h"
#include "core/raft/raft.h"
#include "core/replica/config.h"
#include "core/replica/peers/peers.h"
#include "core/replica/state/compaction.h"
#include "core/replica/state/comparison.h"
#include "core/replica/state/snapshot_export.h"

namespace bramah::replica {

class Applier {
 public:
  // Receives a command with its entry's term and its result, which are valid during the call. applied() is the entry's index.
  using OnCommand = absl::FunctionRef<void(Term, const v1::Command&, const cell::Applied&)>;

  // `config` outlives it.
  explicit Applier(const ServerConfig* config) : config_(config), compaction_(config) {}

  // The cell is the state after this entry.
  LogIndex applied() const { return applied_; }

  // Loads the recovered snapshot, if there is one. Emits a halt and returns false if it holds no valid state.
  // REQUIRES: nothing was applied.
  bool Start(raft::Context& ctx, const std::optional<raft::Snapshot>& snapshot, cell::Cell& cell);
  // Installs a snapshot that Raft has received in full, once the disk is free; rejects it if it is invalid or not needed.
  void InstallIncoming(raft::Context& ctx, raft::Raft& raft, cell::Cell& cell);
  // Applies at most `step_work_max` committed entries, or fewer if they change or notify much, and sends `peers` the digests that
  // are due.
  void ApplyCommitted(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, const Peers& peers, OnCommand on_command);
  // Continues with snapshots, once at the end of each step. Returns when there is more to apply or to save, or kNever.
  Time Settle(raft::Context& ctx, raft::Raft& raft, cell::Cell& cell);

  // Records the digest of another member's state.
  void Hear(ReplicaId from, const Comparison::Mark& mark) { comparison_.Hear(from, mark); }
  // Emits a halt and returns true if a majority agrees on a state that differs from this one.
  bool HaltIfDiverged(const raft::Raft& raft, Effects& out) const;

  // Responds with a part of a snapshot, or starts to save one if none is recent enough.
  void Export(raft::Context& ctx, raft::Raft& raft, ConnId conn, const v1::SnapshotRequest& request) {
    export_.Answer(ctx, raft, applied_, compaction_, conn, request);
  }
  // What it has sent to the other replicas last.
  v1::StateDigest ToldState(const raft::Raft& raft) const;

 private:
  // Returns whether the entry is a command, whose result is then in `result_`.
  bool ApplyEntry(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, LogIndex index, OnCommand on_command);
  void ReportParts(raft::Context& ctx, CoreEvent event) const;
  // Returns the last committed entry on this disk.
  LogIndex Held(const raft::Context& ctx, const raft::Raft& raft) const;
  // Sends the latest digest, and Held.
  void SendState(raft::Context& ctx, const raft::Raft& raft, const Peers& peers);

  const ServerConfig* config_;
  LogIndex applied_;
  LogIndex settled_;  // applied before this step; a driver may still read later entries through the view
  Comparison comparison_;
  LogIndex held_told_;      // the last Held that was sent
  Time state_told_at_ = 0;  // when that was sent, or when this replica started
  Compaction compaction_;
  SnapshotExport export_;
  // Reused from entry to entry.
  v1::Command command_;
  cell::Applied result_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_STATE_APPLIER_H_
