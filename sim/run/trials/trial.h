// A trial is an experiment on a copy of a replica's directory, in the middle of a run. It cuts the power, damages files or starts
// a replica on the copy, and compares the results with the running replica. A trial thus reaches faults that would end the run,
// in directories that only a run produces. The run sees none of its effects.
//
// There are two such trials: directory_trial.h and restart_trial.h. trials.h chooses their moments.
#ifndef BRAMAH_SIM_RUN_TRIALS_TRIAL_H_
#define BRAMAH_SIM_RUN_TRIALS_TRIAL_H_

#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/replica/config.h"
#include "core/replica/view.h"
#include "sim/check/step.h"
#include "sim/plan/streams.h"

namespace bramah::sim {

// The replica whose directory a trial has copied, and the reporter of that replica. All references are borrowed.
struct ReplicaTrial : StepReporter {
  // Counts a case of `checker`, and reports a violation unless the rule `holds`. `otherwise` is the report without its subject.
  void Expect(CheckerIndex checker, bool holds, std::string_view otherwise) const {
    Judged(checker);
    if (!holds) Report(kCheckers[checker.value].id, std::string(otherwise));
  }

  const replica::ServerView& view;      // The replica's state at the moment of the copy.
  const replica::ServerConfig& config;  // The replica's settings.
  Time now;                             // The reading of the replica's clock.
  Dice& dice;                           // The source of all random choices of the trial.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_TRIAL_H_
