// Chooses the few steps of a run after which a replica's directory is copied, and runs both trials (trial.h) on the copy.
//
// A step is suitable if it has made the whole log of a replica durable, so that the trials know what the directory must hold.
// Trials are costly, so the pauses between them are random and grow with the run. A log from which a leader has removed entries
// is rare. It has a schedule of its own, by which the first one in a run is always tried.
//
// No trial is run on a directory with a flipped bit, nor on a replica that has halted, knows no cell yet, or has a leader's
// snapshot to install.
//
// A fifth of the runs end with a trial of the whole cell (recovery_trial.h).
#ifndef BRAMAH_SIM_RUN_TRIALS_TRIALS_H_
#define BRAMAH_SIM_RUN_TRIALS_TRIALS_H_

#include <vector>

#include "core/replica/view.h"
#include "sim/check/reporter.h"
#include "sim/plan/streams.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Trials {
 public:
  // All three arguments outlive this object.
  Trials(World& world, Nodes& nodes, Reporter* reporter);

  // Takes each step of each process, and runs the trials if they are due and the step is suitable.
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects);
  // Runs the recovery trial in some of the runs. Call it when the cell has settled for the last time.
  void RunEnded();
  const Probes& probes() const { return probes_; }

 private:
  // A replica's log after one of its steps.
  struct LogState {
    LogIndex last;           // The last entry. None before the replica has a log.
    LogIndex durable;        // The last durable entry.
    bool shortened = false;  // Entries were removed, and the log has not been wholly durable since.
  };

  // Runs both trials, each on its own copy of the directory. The log was durable up to `previous_write` before this step.
  void TryReplica(Time at, ProcessId process, const replica::ServerView& view, LogIndex previous_write);

  World& world_;
  Nodes& nodes_;
  Reporter* reporter_;
  Dice dice_;                   // Draws the schedules and the choices of the directory trial.
  Dice restart_dice_;           // Draws the choices of the restart trial, so that a change to that trial moves no other draw.
  Time due_;                    // The real time from which a log that was not shortened is tried again.
  Time shortened_due_ = 0;      // The same for a log that was shortened.
  std::vector<LogState> logs_;  // Each replica's log after its latest step, by process.
  Probes probes_;               // Reached by the recovery trial.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_TRIALS_H_
