// Measures: the counts and the distributions of times that a run records, so that campaigns can be compared. All are integers, so
// the measures of many runs add up exactly and in any order.
#ifndef BRAMAH_SIM_BASE_MEASURES_H_
#define BRAMAH_SIM_BASE_MEASURES_H_

#include <cstdint>
#include <map>
#include <string>

namespace bramah::sim {

// Counts values in buckets. Each value below 64 has a bucket of its own. From there on, each range between two powers of two is
// divided into 32 buckets, so the values in a bucket differ by at most 1/32.
struct Histogram {
  static constexpr uint32_t kBucketsPerOctave = 32;
  // The values below 64 take as many buckets as two octaves, and 58 octaves follow.
  static constexpr uint32_t kBuckets = (2 + 58) * kBucketsPerOctave;

  // Returns the number of the value's bucket. Greater values never have lower numbers.
  static uint32_t BucketOf(uint64_t value);
  // Return the least and the greatest value of a bucket. REQUIRES: `bucket` is below kBuckets.
  static uint64_t LeastOf(uint32_t bucket);
  static uint64_t GreatestOf(uint32_t bucket) { return bucket + 1 == kBuckets ? UINT64_MAX : LeastOf(bucket + 1) - 1; }

  void Add(uint64_t value);
  // Adds all values of `other`.
  void Merge(const Histogram& other);

  friend bool operator==(const Histogram&, const Histogram&) = default;

  std::map<uint32_t, uint64_t> counts;  // The number of values in each bucket. Empty buckets are left out.
  uint64_t max = 0;                     // The greatest value, without rounding.
};

// The measures of a run, by name. Campaigns store these names, and docs/compare.md says what each means. A missing name stands
// for the count 0, or for an empty histogram.
struct Measures {
  friend bool operator==(const Measures&, const Measures&) = default;

  std::map<std::string, uint64_t> counts;
  std::map<std::string, Histogram> times;  // The values are nanoseconds.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_MEASURES_H_
