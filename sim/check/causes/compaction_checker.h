// cause.feature, for snapshots: a replica whose log has outgrown the plan's limit compacts it. Only time in which its disk is
// idle and sound counts, so the deadline does not depend on the speed of the disk.
#ifndef BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_

#include <cstdint>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new one.
class CompactionChecker {
 public:
  explicit CompactionChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);
  // The replica goes on after a pause, so the time since its last step does not count.
  void Resumed() { idle_since_ = kNever; }

 private:
  bool IsDue(const replica::ServerView& view) const;
  void CheckOverdue(const ProcessStep& step);

  const CauseSettings* settings_;
  LogIndex compacted_;
  LogIndex base_;              // The base of the replica's log.
  bool storing_ = false;       // The disk has not been idle since the latest snapshot.
  LogIndex applied_then_;      // The applied index when the latest snapshot was stored.
  int batches_ = 0;            // This many disk batches are under way.
  uint64_t state_bytes_ = 0;   // The largest size of the state that was seen.
  Time idle_since_ = kNever;   // Since when a snapshot has been due with an idle disk, by the replica's clock.
  Time retry_at_ = INT64_MIN;  // When storage may write again after a failure, by the replica's clock.
  Duration waited_ = 0;
  Duration next_look_ = 0;  // How long saving may take, once the state has been measured.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_
