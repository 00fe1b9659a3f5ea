// What a process owes by its own clock. cause.feature: a master ends each lock-delay, and deletes each emptied container and each
// znode whose TTL has passed, in time. cause.timeout: a jeopardy ends with its grace period.
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_

#include "absl/functional/function_ref.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a process needs a new one, and so does the end of a replica's pause. Times are local.
class TimerChecker {
 public:
  explicit TimerChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterReplicaStep(const ProcessStep& step);
  // Follows AfterReplicaStep if the input is of a ZooKeeper client, which brings the date. `credit_since` returns by how much the
  // waits since that time may postpone an expiry.
  void CheckTtls(const ProcessStep& step, absl::FunctionRef<Duration(Time)> credit_since);
  void AfterClientStep(const ProcessStep& step);

 private:
  void CheckContainers(const ProcessStep& step);

  const CauseSettings* settings_;
  Time idle_since_ = kNever;  // The previous step, if it has left a master with no write under way.
  Time delay_end_ = kNever;   // The cluster time at which the next lock-delay ends.
  Duration delay_left_ = 0;   // These two count only the time in which the master is idle.
  Duration reap_left_ = 0;
  Position reap_upto_;  // The containers that were empty at this entry are due next.
  Time stepped_at_ = kNever;
  Time ttls_from_ = kNever;  // The next look at TTLs, which a new master and one that has stood still put off.
  Time grace_end_ = kNever;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_
