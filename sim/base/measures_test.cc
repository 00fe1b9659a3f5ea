#include "sim/base/measures.h"

#include "core/base/keyed.h"
#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

TEST(HistogramTest, BucketsAreNarrowAndLeaveNoGaps) {
  EXPECT_EQ(Histogram::LeastOf(0), 0U);
  for (uint32_t bucket = 0; bucket < Histogram::kBuckets; ++bucket) {
    const uint64_t least = Histogram::LeastOf(bucket);
    EXPECT_EQ(Histogram::BucketOf(least), bucket);
    EXPECT_EQ(Histogram::BucketOf(Histogram::GreatestOf(bucket)), bucket);
    EXPECT_LE(Histogram::GreatestOf(bucket) - least, least / 32);
  }
}

TEST(HistogramTest, ShardsMergeToTheHistogramOfTheWhole) {
  Histogram whole;
  Histogram shards[3];
  for (uint64_t i = 0; i < 1'000; ++i) {
    const uint64_t value = Scramble(i) >> i % 64;
    whole.Add(value);
    shards[i % 3].Add(value);
  }
  shards[1].Merge(shards[2]);
  shards[1].Merge(shards[0]);
  EXPECT_TRUE(shards[1] == whole);
}

TEST(HistogramTest, PercentilesOfSmallValuesAreExact) {
  Histogram histogram;
  EXPECT_EQ(histogram.Percentile(50), 0U);
  for (const uint64_t value : {30, 10, 0, 20}) histogram.Add(value);
  EXPECT_EQ(histogram.Count(), 4U);
  EXPECT_EQ(histogram.Percentile(25), 0U);
  EXPECT_EQ(histogram.Percentile(50), 10U);
  EXPECT_EQ(histogram.Percentile(51), 20U);
  EXPECT_EQ(histogram.Percentile(99), 30U);
}

TEST(HistogramTest, PercentilesAreNeverTooSmallAndAsPreciseAsAsked) {
  constexpr uint64_t kStep = 12'345;
  LogHistogram<8> histogram;
  for (uint64_t i = 1; i <= 100'000; ++i) histogram.Add(i * kStep);
  for (const uint32_t percent : {1, 50, 90, 99}) {
    const uint64_t exact = kStep * 1'000 * percent;
    EXPECT_GE(histogram.Percentile(percent), exact) << percent;
    EXPECT_LE(histogram.Percentile(percent), exact + exact / 128) << percent;
  }
  EXPECT_EQ(histogram.Percentile(100), 100'000 * kStep);
}

}  // namespace
}  // namespace bramah::sim
