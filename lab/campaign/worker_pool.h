// WorkerPool: many independent jobs in forked processes, so that a crash of one is a result of that one and nothing else.
#ifndef BRAMAH_LAB_CAMPAIGN_WORKER_POOL_H_
#define BRAMAH_LAB_CAMPAIGN_WORKER_POOL_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/time.h"

namespace bramah::lab {

// How a worker ended before its job was done.
struct WorkerEnd {
  enum Kind : uint8_t {
    kCrashed,
    kKilled,  // by another process, by a resource limit, or for lack of memory
    kHung,
  };
  Kind kind = kCrashed;
  std::string how;        // "signal 11 (...)" or "exit code 3"
  uint64_t progress = 0;  // the last that the job reported
};

// A job stores a new number in it whenever it makes progress. It is 0 at first.
using JobProgress = std::atomic<uint64_t>;
// While its progress is this, a job is never taken for hung.
inline constexpr uint64_t kUnwatched = UINT64_MAX;

struct PoolJobs {
  // The next job, in the parent; nothing: no more. Jobs are handed out in this order, one per idle worker.
  std::function<std::optional<uint64_t>()> next;
  // Does the job, in a worker; the bytes go to `done`.
  std::function<std::string(uint64_t job, JobProgress& progress)> work;
  // In the parent, in order of completion.
  std::function<void(uint64_t job, std::string result)> done;
  // In the parent: the worker ended while it did `job`. A new worker takes its place. A crash or hang counts only if the job
  // repeats it in a new worker.
  std::function<void(uint64_t job, const WorkerEnd& end)> failed;
  // In the parent, at least every 200 ms.
  std::function<void()> tick;
  // In the parent, after each tick: whether to kill the workers that have jobs.
  std::function<bool()> abandon = [] { return false; };
  // A worker is killed as hung if its job reports no progress for so long. Time in which the pool was suspended does not count.
  Duration hang_after = kNever;
  // False: a crash or hang counts at once.
  bool confirms = true;
};

// Runs until `next` has nothing more and all jobs given out are done. False if no worker could be started.
// REQUIRES: workers >= 1, and that this process has one thread.
bool RunPool(uint32_t workers, const PoolJobs& jobs);

// Does one job in a worker. Returns its result, or sets `end`.
std::optional<std::string> RunIsolated(const std::function<std::string(JobProgress&)>& work, Duration hang_after, WorkerEnd& end,
                                       bool confirms = true);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_WORKER_POOL_H_
