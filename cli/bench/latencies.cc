#include "cli/bench/latencies.h"

#include <algorithm>
#include <bit>

namespace bramah::cli {
namespace {

constexpr int kExactBits = 8;  // the first of a latency, which are kept

// The longest latency that begins with the same bits.
Duration RoundedUp(Duration latency) {
  const auto bits = static_cast<uint64_t>(latency);
  const int dropped = std::max(0, static_cast<int>(std::bit_width(bits)) - kExactBits);
  return static_cast<Duration>(bits | ((uint64_t{1} << dropped) - 1));
}

}  // namespace

void Latencies::Add(Duration latency) {
  ++counts_[RoundedUp(latency)];
  ++count_;
  longest_ = std::max(longest_, latency);
}

void Latencies::Merge(const Latencies& other) {
  for (const auto& [latency, count] : other.counts_) counts_[latency] += count;
  count_ += other.count_;
  longest_ = std::max(longest_, other.longest_);
}

Duration Latencies::Percentile(uint32_t percent) const {
  const uint64_t wanted = count_ - count_ * (100 - percent) / 100;
  uint64_t seen = 0;
  for (const auto& [latency, count] : counts_) {
    seen += count;
    if (seen >= wanted) return std::min(latency, longest_);
  }
  return 0;
}

}  // namespace bramah::cli
