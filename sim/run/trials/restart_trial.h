// The restart trial starts a replica on a copy of a directory, lets it follow made-up leaders, and crashes it after any of its
// file operations, four times over. Runs seldom crash within a recovery or the installation of a snapshot, because these take
// only a moment. The trial checks three promises at each start.
//
// - cause.halt: the replica starts, and finds each file that it uses. A replica breaks this if it takes a write that a power cut
//   has torn for damage.
// - raft.durable_before_ack: the log has the entries that the replica has called durable. A recovery breaks this if it rewrites
//   such entries in place, and a second crash tears that write.
// - raft.log_matching: the terms in the log never fall. A recovery breaks this if a crash interrupts the installation of a
//   snapshot, and it keeps the replaced entries behind that snapshot.
//
// A directory is not judged if it is marked as stale, or if its replica syncs late. Such a directory may rightly be refused.
#ifndef BRAMAH_SIM_RUN_TRIALS_RESTART_TRIAL_H_
#define BRAMAH_SIM_RUN_TRIALS_RESTART_TRIAL_H_

#include "sim/disk/disk.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {

// `disk` is a copy of the replica's directory. REQUIRES: the replica's whole log is durable, and the directory has no damage.
void TryRestarts(const ReplicaTrial& trial, Disk disk);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_RESTART_TRIAL_H_
