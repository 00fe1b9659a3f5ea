// Measures: the counts and the distributions of times that a run records, so that campaigns can be compared. All are integers, so
// the measures of many runs add up exactly and in any order.
#ifndef BRAMAH_SIM_BASE_MEASURES_H_
#define BRAMAH_SIM_BASE_MEASURES_H_

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <string>

namespace bramah::sim {

// Counts values in buckets, in memory that does not grow with their number. The values in a bucket have the same number of bits,
// and agree in the first `kLeadingBits` of them. So each value below 2^kLeadingBits has a bucket of its own, and the values in a
// later bucket differ by at most 1/kBucketsPerOctave.
template <uint32_t kLeadingBits>
struct LogHistogram {
  static constexpr uint32_t kBucketsPerOctave = 1U << (kLeadingBits - 1);
  // The values below 2^kLeadingBits take as many buckets as two octaves, and each further bit adds an octave.
  static constexpr uint32_t kBuckets = (2 + 64 - kLeadingBits) * kBucketsPerOctave;

  // Returns the number of the value's bucket. Greater values never have lower numbers.
  static uint32_t BucketOf(uint64_t value) {
    const auto dropped_bits = static_cast<uint32_t>(std::bit_width(value >> kLeadingBits));
    return dropped_bits * kBucketsPerOctave + static_cast<uint32_t>(value >> dropped_bits);
  }

  // Return the least and the greatest value of a bucket. REQUIRES: `bucket` is below kBuckets.
  static uint64_t LeastOf(uint32_t bucket) {
    if (bucket < 2 * kBucketsPerOctave) return bucket;
    const uint32_t dropped_bits = bucket / kBucketsPerOctave - 1;
    const uint64_t leading = kBucketsPerOctave + bucket % kBucketsPerOctave;
    return leading << dropped_bits;
  }
  static uint64_t GreatestOf(uint32_t bucket) { return bucket + 1 == kBuckets ? UINT64_MAX : LeastOf(bucket + 1) - 1; }

  void Add(uint64_t value) {
    ++counts[BucketOf(value)];
    max = std::max(max, value);
  }

  // Adds all values of `other`.
  void Merge(const LogHistogram& other) {
    for (const auto& [bucket, count] : other.counts) counts[bucket] += count;
    max = std::max(max, other.max);
  }

  // Returns the number of values.
  uint64_t Count() const {
    uint64_t sum = 0;
    for (const auto& [bucket, count] : counts) sum += count;
    return sum;
  }

  // Returns what `percent` of the values do not exceed, rounded up to the end of its bucket but not beyond `max`. Returns 0 if
  // there are no values. REQUIRES: 0 < percent <= 100.
  uint64_t Percentile(uint32_t percent) const {
    const uint64_t rank = (Count() * percent + 99) / 100;
    uint64_t seen = 0;
    for (const auto& [bucket, count] : counts) {
      seen += count;
      if (seen >= rank) return std::min(GreatestOf(bucket), max);
    }
    return 0;
  }

  friend bool operator==(const LogHistogram&, const LogHistogram&) = default;

  std::map<uint32_t, uint64_t> counts;  // The number of values in each bucket. Empty buckets are left out.
  uint64_t max = 0;                     // The greatest value, without rounding.
};

// The histogram of runs, which is exact to 1/32. Campaigns store the numbers of its buckets, so its precision must not change.
using Histogram = LogHistogram<6>;

// In the name of a measure, this character comes before the region whose clients it covers.
inline constexpr char kRegionMark = '@';

// The measures of a run, by name. Campaigns store these names, and docs/compare.md says what each means. A missing name stands
// for the count 0, or for an empty histogram.
struct Measures {
  friend bool operator==(const Measures&, const Measures&) = default;

  std::map<std::string, uint64_t> counts;
  std::map<std::string, Histogram> times;  // The values are nanoseconds.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_MEASURES_H_
