#include "sim/base/measures.h"

#include <algorithm>
#include <bit>

namespace bramah::sim {
namespace {

// The values in a bucket have the same number of bits, and agree in so many leading bits.
constexpr uint32_t kBucketLeadingBits = 6;

}  // namespace

uint32_t Histogram::BucketOf(uint64_t value) {
  const auto bits = static_cast<uint32_t>(std::bit_width(value));
  if (bits <= kBucketLeadingBits) return static_cast<uint32_t>(value);
  const uint32_t dropped_bits = bits - kBucketLeadingBits;
  const auto leading = static_cast<uint32_t>(value >> dropped_bits);  // From 32 to 63.
  return dropped_bits * kBucketsPerOctave + leading;
}

uint64_t Histogram::LeastOf(uint32_t bucket) {
  if (bucket < 2 * kBucketsPerOctave) return bucket;
  const uint32_t dropped_bits = bucket / kBucketsPerOctave - 1;
  const uint64_t leading = kBucketsPerOctave + bucket % kBucketsPerOctave;
  return leading << dropped_bits;
}

void Histogram::Add(uint64_t value) {
  ++counts[BucketOf(value)];
  max = std::max(max, value);
}

void Histogram::Merge(const Histogram& other) {
  for (const auto& [bucket, count] : other.counts) counts[bucket] += count;
  max = std::max(max, other.max);
}

}  // namespace bramah::sim
