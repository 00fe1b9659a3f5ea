// The recovery trial starts copies of a cell's directories in a world of their own, where a careless operator moves the cell.
// Several cells may then run side by side, which the checkers of a run could not judge.
//
// Each replica stays, moves, or is away. The operator follows the advice of `bramah status`, but in a restore may forget to empty
// a directory, or restore on several machines. In the end the replicas that were away return with their directories.
// Before that, the operator may take the restored cell for lost, and restore the same backup again.
//
//   operator.recovery  advice that calls a log complete names one with every committed entry; of several restores with the same
//                      members only one gets a master; in the end one cell is left, and it serves the same nodes at later
//                      positions [D-136]
//   operator.replaced  see sim/check/operator/replaced_checker.h
#ifndef BRAMAH_SIM_RUN_TRIALS_RECOVERY_TRIAL_H_
#define BRAMAH_SIM_RUN_TRIALS_RECOVERY_TRIAL_H_

#include "core/base/probe.h"
#include "sim/check/reporter.h"
#include "sim/plan/streams.h"
#include "sim/world/world.h"

namespace bramah::sim {

// Tries the cell of `run`, if that has a master and all its members are sound. Returns the probes that the trial has reached.
Probes TryRecovery(const World& run, Dice& dice, Reporter& reporter);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_RECOVERY_TRIAL_H_
