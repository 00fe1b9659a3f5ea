// TimerChecker checks that a process does in time what falls due by its own clock.
//
//   cause.feature  A master ends what has run out. Broken if a holder with a lock-delay of 2 s loses its session, and 3 s later
//                  an idle master has still not ended the lock-delay. The clauses are:
//     /lock_delay_ends   The master ends each lock-delay that has passed.
//     /container_reaped  The master deletes an emptied container znode within two periods of `reap_every`.
//     /ttl_reaped        The master deletes a znode without children when its TTL has passed.
//   cause.timeout  A client's jeopardy ends with its grace period. Broken if the client still dials for its session 46 s after
//                  the jeopardy began, with a grace period of 45 s.
//
// A master is judged only while it is idle: its whole log is durable and applied, and no write waits for invalidations. Only idle
// time counts towards the deadlines of lock-delays and containers. All deadlines lapse if it stops serving or hands over.
// TTLs are not looked at for two periods after the master began to serve, or after it took no step for longer than
// CauseSettings::overload_credit_max. A restored cell may begin to serve ZooKeeper's clients late, so its TTLs are not judged,
// and its containers only while it has a ZooKeeper session.
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_

#include "absl/functional/function_ref.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a process needs a new checker, and so does the end of a replica's pause. Times are readings of the process's
// clock unless a comment says otherwise.
class TimerChecker {
 public:
  // `settings` must outlive the checker.
  explicit TimerChecker(const CauseSettings* settings) : settings_(settings) {}

  // Checks lock-delays and containers after one step of a replica.
  void AfterReplicaStep(const ProcessStep& step);
  // Checks TTLs. Call it after AfterReplicaStep, and only if the input delivers a ZkSegment: only then does the driver tell
  // the date (Deliver::date_ms). `credit_since` returns by how much the master's waits since the given time may postpone an
  // expiry.
  void CheckTtls(const ProcessStep& step, absl::FunctionRef<Duration(Time)> credit_since);
  // Checks the grace period after one step of a client.
  void AfterClientStep(const ProcessStep& step);

 private:
  static constexpr Duration kTtlCheckPeriod = kSecond / 4;  // CheckTtls walks all znodes, so it does not run after every step.
  static constexpr Duration kTtlTolerance = kSecond;

  // Returns whether the replica's cell was restored from a backup.
  static bool IsRestored(const replica::ServerView& view);
  // Returns two periods of `reap_every`, and an election timeout as tolerance.
  Duration ReapTimeMax() const;
  // Subtracts the time for which the master has been idle from both budgets, and records whether it is idle now.
  void CountIdleTime(const ProcessStep& step);
  // Sets a new budget if another lock-delay has become the next to end.
  void FollowLockDelay(const ProcessStep& step);
  // Reports the containers that were already empty at the previous call, and sets the budget for those that are empty now.
  void CheckContainers(const ProcessStep& step);

  const CauseSettings* settings_;

  // A master.
  Time last_step_at_ = kNever;    // The time of its latest step. kNever before its first step as a serving master.
  Time idle_since_ = kNever;      // The time of its latest step, if that step left it idle. Otherwise kNever.
  Time next_delay_end_ = kNever;  // The cluster time at which the next lock-delay ends. kNever if there is none.
  Duration delay_budget_ = 0;     // The idle time that is left until that lock-delay must have been ended.
  Position reap_upto_;            // The containers that have been empty since this entry must be deleted next.
  Duration reap_budget_ = 0;      // The idle time that is left until those containers must be gone.
  Time next_ttl_check_ = kNever;  // CheckTtls does nothing before this time.

  // A client.
  Time grace_end_ = kNever;  // The latest time at which its jeopardy may end. kNever if it is not in jeopardy.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_TIMER_CHECKER_H_
