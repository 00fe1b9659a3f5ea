// SnapshotExport: sends the state of the cell to a client that makes a backup, a part at a time [C-70]. Every replica can export
// what it has applied, so a backup need not load the master.
#ifndef BRAMAH_CORE_REPLICA_STATE_SNAPSHOT_EXPORT_H_
#define BRAMAH_CORE_REPLICA_STATE_SNAPSHOT_EXPORT_H_

#include "core/raft/raft.h"
#include "core/replica/state/compaction.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

class SnapshotExport {
 public:
  // Answers with a part of a snapshot that is new enough, or if there is none, has `compaction` make one and says that it is not
  // ready. `applied`: the last entry applied here.
  void Answer(raft::Context& ctx, raft::Raft& raft, LogIndex applied, Compaction& compaction, ConnId conn,
              const v1::SnapshotRequest& request);
  // Once in each step: lets go of a state that nobody asks for any more.
  void Settle(Time now);

 private:
  raft::Snapshot snapshot_;  // being given out; index 0: none
  Time asked_at_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_STATE_SNAPSHOT_EXPORT_H_
