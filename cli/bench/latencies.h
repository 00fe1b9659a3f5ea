// Latencies: how long many operations took, in memory that does not grow with their number. Pure.
#ifndef BRAMAH_CLI_BENCH_LATENCIES_H_
#define BRAMAH_CLI_BENCH_LATENCIES_H_

#include <cstdint>
#include <map>

#include "core/base/time.h"

namespace bramah::cli {

class Latencies {
 public:
  // REQUIRES: latency >= 0.
  void Add(Duration latency);
  void Merge(const Latencies& other);

  uint64_t count() const { return count_; }
  Duration longest() const { return longest_; }
  // What `percent` of them did not exceed, or up to 1 % more; 0 if there are none. REQUIRES: 0 < percent <= 100.
  Duration Percentile(uint32_t percent) const;

 private:
  std::map<Duration, uint64_t> counts_;  // by latency, rounded up
  uint64_t count_ = 0;
  Duration longest_ = 0;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BENCH_LATENCIES_H_
