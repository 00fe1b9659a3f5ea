// Host: where a process of GIKV runs, on a real machine or in the simulator.
#ifndef GIKV_HOST_H_
#define GIKV_HOST_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "absl/time/time.h"

namespace gikv {

inline constexpr int kStores = 3;  // of a worker: a primary and two backups

class Host {
 public:
  virtual ~Host() = default;
  // Where others reach this process.
  virtual std::string address() const = 0;
  virtual int pid() const = 0;
  // Of its sessions: for so long a dead process keeps its role. None: the cell's.
  virtual std::optional<absl::Duration> lease() const { return std::nullopt; }
  virtual absl::Duration Now() const = 0;  // since some start
  virtual uint64_t Random() = 0;
  virtual void After(absl::Duration wait, std::function<void()> work) = 0;
  // It may come late, twice or never.
  virtual void Send(const std::string& address, std::string message) = 0;
  // From any thread: `work` is done on the one on which everything else is.
  virtual void Post(std::function<void()> work) = 0;

  // For who wants to know what happened.
  virtual void Tell(const std::string& what) = 0;
  // Sees to it that kStores processes run that keep the records of this worker.
  virtual void KeepRunning(int worker) = 0;
  // This process has nothing more to do.
  virtual void Exit() = 0;
};

}  // namespace gikv

#endif  // GIKV_HOST_H_
