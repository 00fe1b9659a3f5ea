// ResourceChecker checks how a replica uses its memory and its disk [ST-19, ST-20, R-35]. The rules count bytes, batches and the
// time for which the disk is idle, so they hold however slow the disk is.
//
// resource.memory: a replica's backlog of unwritten entries is bounded. A follower keeps a bounded part of the entries that it
//   has applied and written.
//   Broken by: a master's disk stalls, and the master goes on accepting writes until its backlog exceeds 1/16 of its volume.
// resource.disk: the replicated state stays within about a quarter of the volume.
//   Broken by: a master accepts a write that makes the state as large as half of its volume.
// resource.log_lag: entries that wait are written whenever the disk works. A replica that syncs once a second does so in time.
//   Broken by: a replica has an unwritten entry, and its disk stays idle for more than 5 s.
// cause.halt/step_down: a leader gives up a valid leader lease by itself only if entries wait for a disk and the others can
//   elect a successor. It does not lose its lease because followers wait for their disks.
//   Broken by: both followers are down, and the leader steps down because its disk is slow.
//
// A leader whose log exceeds `resident_bytes` counts as not judged, because it may keep entries for a follower that recovers.
// Memory and state are sampled, at most every 100 ms, and the state only if the volume has a size. Entries do not count as
// waiting while a snapshot is installed. A leader may step down for a later term, its removal, a transfer or an unreliable clock.
#ifndef BRAMAH_SIM_CHECK_CAUSES_RESOURCE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_RESOURCE_CHECKER_H_

#include <cstdint>
#include <vector>

#include "sim/base/decision.h"
#include "sim/check/step.h"

namespace bramah::sim {

// The values that ResourceChecker takes from a plan.
struct ResourceSettings {
  uint32_t replicas = 0;
  uint64_t volume_bytes = 0;        // The size of each replica's volume. 0 if disks are unbounded.
  uint64_t resident_bytes = 0;      // How much of the applied and written entries a follower may keep in memory.
  bool syncs_every_second = false;  // Whether replicas acknowledge entries once they are written, and sync them later.
  Duration slowed_for = 0;          // The length of the longest SLOW_CPU, during which a timer may wait behind other inputs.
  Quorums quorums = {};
  bool has_scaled_limits = false;  // Whether the log reaches its limit on a disk of any size.
};

// One checker serves all replicas of a cell.
class ResourceChecker {
 public:
  explicit ResourceChecker(const ResourceSettings& settings) : settings_(settings), replicas_(settings.replicas) {}

  // Records that a message from the replica has been delivered, at the real time `at`.
  void Heard(Time at, uint32_t replica) { replicas_[replica - 1].alive_at = at; }
  // Checks a step of a replica. Must be called for each of its steps.
  void AfterStep(const ProcessStep& step);

 private:
  // What the checker knows of one replica since its latest start. Times are by the replica's clock, except `alive_at`.
  struct Replica {
    // Returns the counter of the batches that are in flight in the lane.
    int& BatchesIn(Lane lane) { return lane == Lane::kLog ? log_batches : bulk_batches; }
    // Returns for how long the disk counts as idle between the previous step and `now`.
    Duration IdleUntil(Time now) const;

    Time alive_at = INT64_MIN;  // The real time of the replica's latest step, or of the latest delivery of its messages.

    Time stepped_at = 0;       // When the previous step was.
    Time authority_until = 0;  // The end of the leader lease after the previous step. 0 if there was none.
    Term term;                 // The term after the previous step.
    LogIndex durable;          // The last entry on disk after the previous step.

    uint64_t leased_round = 0;  // As leader: the latest round that it began while it had its lease.
    // As follower: the latest round of its term whose responses all wait for its disk, although the term is durable. Else 0.
    uint64_t unanswered_round = 0;

    int log_batches = 0;         // The batches in flight in the log's disk queue.
    int bulk_batches = 0;        // The batches in flight in the other disk queue.
    Time failed_at = INT64_MIN;  // When a batch last failed.
    int overtaken = 0;           // How many other batches were written while entries waited and the log's queue was empty.
    Duration idle = 0;           // For how long the disk was idle in the same period.

    LogIndex synced;            // With `syncs_every_second`, the last entry that the latest sync can have covered.
    Duration unsynced_for = 0;  // For how long the disk was idle while written entries waited for the next sync.

    Time next_sample = 0;  // When the memory and the state are next checked.
    LogIndex evictable;    // The last entry that was applied and written at the previous sample. None if the replica led then.
  };

  // Checks that entries which wait for the disk are written, and counts the batches in flight.
  void CheckLag(const ProcessStep& step, Replica& own) const;
  // Checks that written entries are synced in time. Must be called before CheckLag counts the step's batches.
  void CheckLateSync(const ProcessStep& step, Replica& own) const;
  // Checks the size of the entries that are not yet on disk.
  void CheckBacklog(const ProcessStep& step) const;
  // Checks that a follower has evicted what it could have evicted at the previous sample.
  void CheckEviction(const ProcessStep& step, Replica& own) const;
  // Checks the size of the replicated state.
  void CheckState(const ProcessStep& step) const;
  // Checks the size of the snapshot that the step writes, which also holds sessions, handles and results.
  void CheckSnapshot(const ProcessStep& step) const;
  // Checks a replica that has given up a valid leader lease in this step.
  void CheckStepDown(const ProcessStep& step, const Replica& own) const;
  // Checks a leader that has stepped down in this step, because no majority has answered it since its lease ended.
  void CheckLostQuorum(const ProcessStep& step, const Replica& own) const;
  // Updates `leased_round` and `unanswered_round`.
  static void FollowRounds(const ProcessStep& step, Replica& own);

  ResourceSettings settings_;
  std::vector<Replica> replicas_;  // The replica rN is at index N - 1.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_RESOURCE_CHECKER_H_
