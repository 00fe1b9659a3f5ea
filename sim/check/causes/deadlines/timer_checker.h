// What a process owes by its own clock. cause.feature: a master ends each lock-delay and deletes each emptied container in time.
// cause.timeout: a jeopardy ends with its grace period.
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a process needs a new one, and so does the end of a replica's pause. Times are local.
class TimerChecker {
 public:
  explicit TimerChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterReplicaStep(const ProcessStep& step);
  void AfterClientStep(const ProcessStep& step);

 private:
  void CheckContainers(const ProcessStep& step);

  const CauseSettings* settings_;
  Time idle_since_ = kNever;  // The previous step, if it has left a master with no write under way.
  Time delay_end_ = kNever;   // The cluster time at which the next lock-delay ends.
  Duration delay_left_ = 0;   // These two count only the time in which the master is idle.
  Duration reap_left_ = 0;
  Position reap_upto_;  // The containers that were empty at this entry are due next.
  Time grace_end_ = kNever;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_
