#include "cli/bench/latencies.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(LatenciesTest, NoneHaveNoPercentile) {
  const Latencies none;
  EXPECT_EQ(none.count(), 0u);
  EXPECT_EQ(none.longest(), 0);
  EXPECT_EQ(none.Percentile(50), 0);
  EXPECT_EQ(none.Percentile(99), 0);
}

TEST(LatenciesTest, PercentilesOfFewAreExact) {
  Latencies latencies;
  for (const Duration latency : {30, 10, 0, 20}) latencies.Add(latency);
  EXPECT_EQ(latencies.count(), 4u);
  EXPECT_EQ(latencies.Percentile(1), 0);
  EXPECT_EQ(latencies.Percentile(25), 0);
  EXPECT_EQ(latencies.Percentile(50), 10);
  EXPECT_EQ(latencies.Percentile(51), 20);
  EXPECT_EQ(latencies.Percentile(99), 30);
  EXPECT_EQ(latencies.Percentile(100), 30);
}

TEST(LatenciesTest, PercentilesAreNeverTooSmallAndAtMostOnePerCentTooLarge) {
  Latencies latencies;
  const Duration step = 12'345;
  for (int i = 1; i <= 100'000; ++i) latencies.Add(i * step);
  for (const uint32_t percent : {1u, 50u, 90u, 99u, 100u}) {
    const Duration exact = percent * 1'000 * step;
    EXPECT_GE(latencies.Percentile(percent), exact) << percent;
    EXPECT_LE(latencies.Percentile(percent), exact + exact / 100) << percent;
  }
}

TEST(LatenciesTest, TheLongestIsExactAndBoundsEveryPercentile) {
  Latencies latencies;
  latencies.Add(365 * 24 * 3600 * kSecond);
  latencies.Add(1'000'001);
  EXPECT_EQ(latencies.longest(), 365 * 24 * 3600 * kSecond);
  EXPECT_EQ(latencies.Percentile(100), latencies.longest());
}

}  // namespace
}  // namespace bramah::cli
