// CompactionChecker checks that a replica takes snapshots. A short run would otherwise not show a log that grows for ever.
//
//   cause.feature/compaction  A replica whose log has outgrown the plan's limit compacts it.
//
// Broken by: with a limit of 10 entries, a replica applies 11, and then leaves its disk idle for 3 s without a snapshot.
//
// The replica has 2 s, plus the pauses that it makes while it saves its state. Only time in which its disk is idle counts, so the
// deadline does not depend on the speed of the disk. A pause of the process and the second after a failed write do not count
// either. The limit grows with the size of the state, and counts from the end of the previous snapshot.
#ifndef BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_

#include <cstdint>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker. Times are by the replica's clock.
class CompactionChecker {
 public:
  // `settings` must outlive the checker.
  explicit CompactionChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);
  // The replica goes on after a pause, so the time since its last step does not count.
  void Resumed() { idle_since_ = kNever; }

 private:
  // Follows the step's disk batches and snapshots. Returns the index up to which the log counts as compacted after the step.
  LogIndex FollowEffects(const ProcessStep& step);
  // Raises `state_bytes_` to the size of the snapshot file that the batch writes or reads, if any.
  void MeasureSnapshot(const Effects& effects, Effects::Ref batch);
  bool IsSnapshotDue(const replica::ServerView& view) const;
  // Measures the state, and reports unless its size explains the wait. The call is expensive, for it encodes the whole state.
  void CheckOverdue(const ProcessStep& step);

  const CauseSettings* settings_;
  LogIndex compacted_;          // The log counts as compacted up to this entry.
  LogIndex base_;               // The base of the replica's log.
  bool storing_ = false;        // The disk has not been idle since the latest snapshot or failure.
  LogIndex counts_from_;        // The applied index when `storing_` ended. The limit counts the entries after it.
  int batches_ = 0;             // The number of disk batches that are under way.
  uint64_t state_bytes_ = 0;    // The largest size of the state that was seen.
  Time idle_since_ = kNever;    // The time of the latest step, if it left a snapshot due and the disk idle.
  Time retry_at_ = INT64_MIN;   // When storage may write again after a failure.
  Duration waited_ = 0;         // For how long a snapshot has been due while the disk was idle.
  Duration saving_pauses_ = 0;  // The sum of the pauses that saving the state may take. 0 until CheckOverdue has measured it.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_COMPACTION_CHECKER_H_
