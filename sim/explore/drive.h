// Drive: a simulated disk with the batch that each lane has in flight, and every way in which a power loss can leave it.
#ifndef BRAMAH_SIM_EXPLORE_DRIVE_H_
#define BRAMAH_SIM_EXPLORE_DRIVE_H_

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "sim/disk/disk.h"
#include "sim/explore/summary.h"

namespace bramah::sim::explore {

// Cheap to copy.
class Drive {
 public:
  // An empty one, of replica `id`.
  Drive(uint32_t id, bool lies) : id_(id), lies_(lies) {}

  // REQUIRES: the lane is idle.
  void Issue(Lane lane, absl::Span<const FileOp> ops);
  // Carries out the lane's batch, and returns what it has read.
  std::vector<Blob> Complete(Lane lane);
  // Empty if the lane is idle.
  const std::vector<FileOp>& batch(Lane lane) const { return batches_[static_cast<size_t>(lane)]; }
  std::vector<FileInfo> List() const { return disk_->List(); }

  // What recovery finds if all that is unsynced is lost; a state without voters if it refuses the directory.
  Persistent Durable() const;
  // The same once the batch of the log has completed.
  Persistent DurableAfterSync() const;
  // An idle drive for each state that recovery can find after a power loss now, beginning with Durable(). Each batch stops before
  // any of its operations, or in a write, which leaves garbage from the start of its first block.
  std::vector<Drive> PowerLosses() const;

 private:
  std::vector<Disk> Interruptions(const Disk& disk, Lane lane) const;
  Drive PoweredOff(Disk disk) const;
  Persistent Recover() const;

  uint32_t id_;
  bool lies_;
  std::shared_ptr<const Disk> disk_ = std::make_shared<Disk>();
  std::array<std::vector<FileOp>, kLaneCount> batches_;
};

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_DRIVE_H_
