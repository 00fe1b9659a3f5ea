// cause.feature, for snapshots: a replica whose log has outgrown the plan's limit compacts it. Only time in which its disk is
// idle and sound counts, so the deadline does not depend on the speed of the disk.
#ifndef BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_

#include <cstdint>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Of one replica, from its start.
class CompactionChecker {
 public:
  explicit CompactionChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);
  // The time since its last step does not count.
  void Resumed() { idle_since_ = kNever; }

 private:
  bool IsDue(const replica::ServerView& view) const;
  void CheckOverdue(const ProcessStep& step);

  const CauseSettings* settings_;
  LogIndex compacted_;
  LogIndex base_;             // of its log
  bool storing_ = false;      // the disk has not been idle since its latest snapshot
  LogIndex applied_then_;     // when that ended
  int batches_ = 0;           // under way
  uint64_t state_bytes_ = 0;  // the most that was seen
  Time idle_since_ = kNever;  // local, as the next
  Time retry_at_ = INT64_MIN;
  Duration waited_ = 0;
  Duration next_look_ = 0;  // the time that saving may take, once the state has been measured
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_
