// The arithmetic of `sim compare`: computes ratios and percentiles from the measures of many seeds, and confidence intervals for
// them and for their differences between two variants. The intervals come from a paired bootstrap [Efron and Tibshirani 1993,
// ch. 13]: it draws the seeds anew with replacement, the same ones for all variants, and sees how much a value varies.
#ifndef BRAMAH_LAB_COMPARE_STATISTICS_H_
#define BRAMAH_LAB_COMPARE_STATISTICS_H_

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/measures.h"

namespace bramah::lab {

// How one number is computed from the pooled measures of some seeds: as the ratio of two counts, or as a percentile of a
// histogram.
struct Statistic {
  bool is_ratio() const { return !divisor.empty(); }

  std::string name;          // The name in sim::Measures of the count that is divided, or else of the histogram.
  std::string divisor = {};  // The name of the count to divide by. Empty for a percentile.
  double percentile = 100;   // From 0 to 100, in steps of 0.001; 100 is the histogram's exact maximum. A ratio ignores it.
  double scale = 1;          // The factor that converts the result to the figure's unit.
};

// The measures of one variant, with one item for each seed. The measures are borrowed.
using Samples = std::vector<const sim::Measures*>;

// Returns the value of each statistic for all `samples` together. A value is NaN if its histogram is empty or its divisor is 0.
std::vector<double> Evaluate(const std::vector<Statistic>& statistics, const Samples& samples);

// The least number of paired seeds for an interval. With fewer, a bootstrap gives intervals that are too narrow.
inline constexpr size_t kPairsMin = 10;

// A confidence interval, which includes both of its ends.
struct Interval {
  bool HasZero() const { return low <= 0 && high >= 0; }

  double low = 0;
  double high = 0;
};

// The values of one statistic in the resamples of a bootstrap. A value is NaN where the statistic is undefined.
using Resampled = std::vector<double>;

// Returns the resampled values of each statistic, which are none with fewer than kPairsMin samples. Each resample is pooled anew.
// The positions that it draws depend only on the number of samples. `progress` gets the share that is done, unless it is null.
std::vector<Resampled> Bootstrap(const std::vector<Statistic>& statistics, const Samples& samples,
                                 const std::function<void(double)>& progress = nullptr);

// Returns the 95 % interval of a statistic. It has none without values, or if more than 5 % of them are undefined.
std::optional<Interval> IntervalOf(Resampled values);

// Returns the same for the statistic's value in `other` minus that in `base`.
// REQUIRES: in the two bootstraps, the samples at one position were of the same seed.
std::optional<Interval> IntervalOfDifference(const Resampled& base, Resampled other);

// Returns whether the order of `a` and `b`, two values of `statistic`, is known. It is not for two percentiles in the same bucket
// of a histogram.
bool AreResolved(const Statistic& statistic, double a, double b);

// A point of a cumulative distribution.
struct CumulativePoint {
  double value = 0;  // The greatest value of a bucket, in the histogram's unit.
  double share = 0;  // The share of all values that are at most `value`, from 0 to 1.
};

// Returns a point for each bucket that has values, in ascending order.
std::vector<CumulativePoint> CumulativeShares(const sim::Histogram& histogram);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_STATISTICS_H_
