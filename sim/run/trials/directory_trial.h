// The directory trial checks what a start, an inspection and a backup would find in a replica's directory after a power cut, a
// flipped bit or a lost file. Each trial checks the first promise below, and draws some of the others.
//
// - raft.durable_before_ack: the directory holds the whole durable log after a power cut. A replica breaks this if it calls an
//   entry durable before the sync.
// - raft.durable_before_ack: a flipped bit or a lost segment is refused or harmless. A start breaks this if it takes a flipped
//   bit in an old entry for the end of the log.
// - cell.acknowledged_writes: a backup has the replica's state. Without the snapshot, a backup is refused or has an earlier
//   state. Without a segment, it gets all entries before that segment. A backup breaks this if it applies entries across a gap.
// - cause.halt: a replica does not start on a foreign directory, or on one with a mark of lost data.
//
// A replica that syncs late promises nothing for a power cut. Its copy gets none, and flipped bits and lost segments are not
// judged. A backup is not judged if the cell's limits differ from the defaults, or if the entries to compare it with are
// compacted.
#ifndef BRAMAH_SIM_RUN_TRIALS_DIRECTORY_TRIAL_H_
#define BRAMAH_SIM_RUN_TRIALS_DIRECTORY_TRIAL_H_

#include "core/base/ids.h"
#include "sim/disk/disk.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {

// `disk` is a copy of the replica's directory. `previous_write` is the last entry of the write before the replica's latest one.
// REQUIRES: the replica's whole log is durable, and the directory has no damage.
void TryDirectory(const ReplicaTrial& trial, Disk disk, LogIndex previous_write);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_DIRECTORY_TRIAL_H_
