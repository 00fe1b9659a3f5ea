// RealDisk: carries out the batches of a QueuedDisk in a real directory, on a thread of its own.
#ifndef BRAMAH_BRAMAH_INTERNAL_PROCESS_REAL_DISK_H_
#define BRAMAH_BRAMAH_INTERNAL_PROCESS_REAL_DISK_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "bramah/internal/process/process_loop.h"
#include "bramah/internal/process/queued_disk.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/lane.h"

namespace bramah {

class RealDisk final : private QueuedDisk::Host {
 public:
  // Both outlive this object. Callbacks run on `loop`, whose process must have died before this object is destroyed.
  RealDisk(ProcessLoop* loop, SimulatedHost* host) : loop_(loop), host_(host) {}

  // Locks and lists the directory. Throws std::system_error if the thread cannot start.
  absl::Status Open(const std::string& path);
  // Returns null unless Open has succeeded.
  ProcessDisk* disk() { return queue_.has_value() ? &*queue_ : nullptr; }

 private:
  absl::StatusOr<std::string> ReadFile(std::string_view name) override;
  void Queued(const FileOp& op, std::string_view name, std::string_view to) override;
  void Misused(std::string why) override;

  void BeginBatch();
  void EndBatch(const net_real::BatchResult& result);

  ProcessLoop* loop_;
  SimulatedHost* host_;
  net_real::Directory directory_;
  std::optional<QueuedDisk> queue_;
  bool begins_soon_ = false;                  // A call of BeginBatch is posted.
  std::optional<net_real::LaneThread> lane_;  // It is last, because it finishes its batch when it is destroyed.
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_PROCESS_REAL_DISK_H_
