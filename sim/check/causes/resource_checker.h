// What a replica may take of its memory and its volume, how long its entries may wait for its disk, and when that disk may end
// its leadership [ST-19, ST-20, R-35]: resource.memory, resource.disk, resource.log_lag and cause.halt.
#ifndef BRAMAH_SIM_CHECK_CAUSES_RESOURCE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_RESOURCE_CHECKER_H_

#include <cstdint>
#include <vector>

#include "sim/check/step.h"

namespace bramah::sim {

struct ResourceSettings {
  uint32_t replicas = 0;
  uint64_t volume_bytes = 0;  // 0: disks have no size.
  uint64_t resident_bytes = 0;
  bool syncs_every_second = false;
};

class ResourceChecker {
 public:
  explicit ResourceChecker(const ResourceSettings& settings) : settings_(settings), replicas_(settings.replicas) {}

  // A message of the replica has arrived somewhere.
  void Heard(Time at, uint32_t replica) { replicas_[replica - 1].alive_at = at; }
  void AfterStep(const ProcessStep& step);

 private:
  struct Replica {
    Time alive_at = INT64_MIN;
    // These four are as of its previous step. Times are local from here on.
    Time stepped_at = 0;
    Time authority_until = 0;
    Term term;
    LogIndex durable;

    int log_batches = 0;  // in flight
    int bulk_batches = 0;
    Time failed_at = INT64_MIN;
    // Since its log last made progress, so many other batches were written, and its disk was idle for so long.
    int overtaken = 0;
    Duration idle = 0;

    LogIndex synced;            // With a late sync, the latest one covers no later entry.
    Duration unsynced_for = 0;  // Its disk was idle for so long while written entries waited for that sync.
    Time next_look = 0;
    LogIndex evictable;  // At the previous look, it was a follower that had applied and written this entry.
  };

  void CheckLag(const ProcessStep& step, Replica& own) const;
  void CheckLateSync(const ProcessStep& step, Replica& own) const;
  void CheckMemory(const ProcessStep& step, Replica& own) const;
  void CheckState(const ProcessStep& step) const;
  void CheckStepDown(const ProcessStep& step, const Replica& own) const;

  ResourceSettings settings_;
  std::vector<Replica> replicas_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_RESOURCE_CHECKER_H_
