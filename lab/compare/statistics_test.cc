#include "lab/compare/statistics.h"

#include <cmath>
#include <vector>

#include "core/base/keyed.h"
#include "gtest/gtest.h"

namespace bramah::lab {
namespace {

std::vector<Statistic> SomeStatistics() { return {{"count", "seeds"}, {"time", "", 50}}; }

Samples PointersTo(const std::vector<sim::Measures>& all) {
  Samples samples;
  for (const sim::Measures& measures : all) samples.push_back(&measures);
  return samples;
}

// Each seed has a level, which both variants share and which varies as much as a single value does.
std::vector<sim::Measures> SyntheticVariant(uint64_t trial, uint64_t variant, uint64_t effect) {
  std::vector<sim::Measures> seeds(200);
  for (uint64_t seed = 0; seed < seeds.size(); ++seed) {
    const uint64_t level = 1'000 + Below(Draw(trial, 0, seed, 0), 1'000) + effect;
    const auto noisy = [&](uint64_t i) { return level + Below(Draw(trial, 1 + variant, seed, i), 1'000); };
    seeds[seed].counts = {{"seeds", 1}, {"count", noisy(0)}};
    for (uint64_t i = 1; i <= 20; ++i) seeds[seed].times["time"].Add(noisy(i));
  }
  return seeds;
}

std::vector<std::optional<Interval>> SyntheticIntervals(uint64_t trial, uint64_t effect) {
  const std::vector<Resampled> base = Bootstrap(SomeStatistics(), PointersTo(SyntheticVariant(trial, 0, 0)));
  const std::vector<Resampled> other = Bootstrap(SomeStatistics(), PointersTo(SyntheticVariant(trial, 1, effect)));
  return {IntervalOfDifference(base[0], other[0]), IntervalOfDifference(base[1], other[1])};
}

TEST(StatisticsTest, WithoutAnEffectFewIntervalsExcludeZero) {
  constexpr int kTrials = 200;
  int clear[2] = {};
  for (int trial = 0; trial < kTrials; ++trial) {
    const auto intervals = SyntheticIntervals(trial, 0);
    for (size_t i = 0; i < 2; ++i) clear[i] += intervals[i].value_or(Interval{1, 1}).HasZero() ? 0 : 1;
  }
  for (const int count : clear) {
    EXPECT_GE(count, kTrials * 2 / 100);
    EXPECT_LE(count, kTrials * 9 / 100);
  }
}

TEST(StatisticsTest, FindsAnEffectThatIsMuchSmallerThanTheSpreadOfSeeds) {
  for (const std::optional<Interval>& found : SyntheticIntervals(1, 150)) {
    const Interval interval = found.value_or(Interval());
    EXPECT_GT(interval.low, 0);
    EXPECT_NEAR((interval.low + interval.high) / 2, 150, 75);
  }
}

TEST(StatisticsTest, PoolsTheValuesOfAllSeedsBeforeItTakesAPercentile) {
  std::vector<sim::Measures> seeds(2);
  for (uint64_t value = 1; value <= 1'000; ++value) seeds[value <= 900 ? 0 : 1].times["time"].Add(value * 1'000);
  const std::vector<double> values = Evaluate(
      {{"time", "", 50}, {"time", "", 99}, {"time", "", 100, 0.001}, {"none", "", 50}, {"count", "zero"}}, PointersTo(seeds));
  EXPECT_NEAR(values[0], 500'000, 2'000);
  EXPECT_NEAR(values[1], 990'000, 2'000);
  EXPECT_EQ(values[2], 1'000);
  EXPECT_TRUE(std::isnan(values[3]) && std::isnan(values[4]));
}

TEST(StatisticsTest, TooFewPairsHaveNoInterval) {
  std::vector<sim::Measures> seeds = SyntheticVariant(0, 0, 0);
  seeds.resize(kPairsMin - 1);
  const Resampled values = Bootstrap(SomeStatistics(), PointersTo(seeds))[0];
  EXPECT_FALSE(IntervalOf(values).has_value());
  EXPECT_FALSE(IntervalOfDifference(values, values).has_value());
}

// The counts 0 to 399 have the mean 199.5, whose standard error is 5.77. So 95 % of the means lie within 11.3 of it.
TEST(StatisticsTest, TheIntervalOfAMeanIsThatOfTheNormalDistribution) {
  std::vector<sim::Measures> seeds(400);
  for (uint64_t seed = 0; seed < seeds.size(); ++seed) seeds[seed].counts = {{"seeds", 1}, {"count", seed}};
  const Interval interval = IntervalOf(Bootstrap(SomeStatistics(), PointersTo(seeds))[0]).value_or(Interval());
  EXPECT_NEAR(interval.low, 188.2, 1);
  EXPECT_NEAR(interval.high, 210.8, 1);
}

TEST(StatisticsTest, APercentileWithDecimalsHasItsExactRank) {
  for (uint64_t thousands = 1; thousands <= 50; ++thousands) {
    sim::Measures seed;
    seed.times["time"] = {.counts = {{1, 999 * thousands}, {50, thousands}}, .max = 50};
    EXPECT_EQ(Evaluate({{"time", "", 99.9}, {"time", "", 99.901}}, {&seed}), std::vector<double>({1, 50})) << thousands;
  }
}

}  // namespace
}  // namespace bramah::lab
