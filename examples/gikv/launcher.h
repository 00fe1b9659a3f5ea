// Launcher: what a process of GIKV needs of whoever has started it, on this machine or in the simulator.
#ifndef GIKV_LAUNCHER_H_
#define GIKV_LAUNCHER_H_

#include <functional>
#include <optional>

#include "absl/time/time.h"

namespace gikv {

inline constexpr int kStores = 3;  // of a worker: a primary and two backups

struct Launcher {
  int pid = 0;
  // Of its sessions: for so long a dead process keeps its role. None: the cell's.
  std::optional<absl::Duration> lease = std::nullopt;
  // Sees to it that kStores processes run that keep the records of this worker.
  std::function<void(int worker)> keep_running = [](int) {};
  // Ends this process, which has nothing more to do.
  std::function<void()> exit = [] {};
};

}  // namespace gikv

#endif  // GIKV_LAUNCHER_H_
