// Repeater: keeps a number of operations under way on the loop of a client, each followed by another, and measures how long they
// take. It never waits for ever.
#ifndef BRAMAH_CLI_BENCH_REPEATER_H_
#define BRAMAH_CLI_BENCH_REPEATER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "core/base/time.h"
#include "net_real/client.h"
#include "sim/base/measures.h"

namespace bramah::cli {

// Durations in nanoseconds. A percentile is less than 1 % too large.
using Latencies = sim::LogHistogram<8>;

struct Measurement {
  Latencies latencies;                 // of the operations that succeeded
  uint64_t errors = 0;                 // operations that were refused, or under way when silence ended the run
  absl::Status refusal;                // the first
  Duration elapsed = 0;                // from the first beginning to the last end
};

class Repeater {
 private:
  struct Work;

 public:
  // The end of one operation, to be called by whoever notices it. Only the first call counts, and none after Run has returned.
  class End {
   public:
    End() = default;
    void operator()(const absl::Status& status) const;
    // It ended at the local instant `at`, before this call.
    void operator()(const absl::Status& status, Time at) const;

   private:
    friend class Repeater;
    End(std::shared_ptr<Work> work, size_t lane, uint64_t operation)
        : work_(std::move(work)), lane_(lane), operation_(operation) {}
    void Record(const absl::Status& status, Time at, Time now) const;
    std::shared_ptr<Work> work_;
    size_t lane_ = 0;
    uint64_t operation_ = 0;
  };

  // Begins an operation and returns before it ends; false: there is none left.
  using Begin = std::function<bool(size_t lane, const End& end)>;

  enum class Result : uint8_t {
    kDone,
    kStopped,
    kSilent,  // no operation ended for as long as `patience`
  };

  // `client` is borrowed, for its loop.
  Repeater(net_real::RealClient& client, Duration patience) : client_(client), patience_(patience) {}

  // One operation after the other in each of `lanes`, at least one, until `until` or until there is none left; waits for the last
  // ones. After a refusal its lane begins no other. `measurement` is kept up to date meanwhile.
  Result Run(size_t lanes, Time until, Begin begin, Measurement* measurement);
  // Makes Run return at once, this one and every later one; for signal handlers of the loop.
  void Stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }

 private:
  net_real::RealClient& client_;
  const Duration patience_;
  bool stopped_ = false;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BENCH_REPEATER_H_
