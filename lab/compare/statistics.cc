#include "lab/compare/statistics.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <utility>

#include "core/base/keyed.h"

namespace bramah::lab {
namespace {

constexpr size_t kResamples = 1'000;
constexpr uint64_t kBootstrapSeed = 1;
// An interval needs a defined value in at least so many resamples.
constexpr size_t kDefinedResamplesMin = kResamples * 95 / 100;
// A 95 % interval leaves out one in 40 of the resamples at each end.
constexpr size_t kResamplesPerTail = 40;

// The samples of a variant in a form that is quick to pool a thousand times. Each sample is a row. Each count, each bucket of a
// histogram and each histogram's maximum is a column.
class SampleTable {
 public:
  // REQUIRES: `statistics` outlives the table.
  SampleTable(const std::vector<Statistic>& statistics, const Samples& samples) : statistics_(statistics) {
    for (const Statistic& statistic : statistics) {
      if (statistic.is_ratio()) {
        AddCountColumn(statistic.name);
        AddCountColumn(statistic.divisor);
      } else {
        AddHistogramColumns(statistic.name, samples);
      }
    }
    for (const sim::Measures* sample : samples) rows_.push_back(RowOf(*sample));
  }

  // Returns the value of each statistic if sample i counts `weights[i]` times.
  std::vector<double> Evaluate(const std::vector<uint32_t>& weights) const {
    const std::vector<double> pool = Pool(weights);
    std::vector<double> values;
    values.reserve(statistics_.size());
    for (const Statistic& statistic : statistics_) {
      const double value = statistic.is_ratio() ? RatioOf(statistic, pool) : PercentileOf(statistic, pool);
      values.push_back(statistic.scale * value);
    }
    return values;
  }

 private:
  struct Entry {
    size_t column = 0;
    double value = 0;
  };

  // The entries of one sample. A column without an entry is 0.
  struct Row {
    std::vector<Entry> sums;    // The counts and buckets, which pooling adds up.
    std::vector<Entry> maxima;  // The histograms' maxima, of which pooling keeps the greatest.
  };

  // The columns of one histogram: one for each bucket in the range that the samples use, and then one for the maximum.
  struct HistogramColumns {
    uint32_t buckets() const { return end_bucket - first_bucket; }
    size_t ColumnOf(uint32_t bucket) const { return first_column + bucket - first_bucket; }
    size_t max_column() const { return first_column + buckets(); }

    size_t first_column = 0;
    uint32_t first_bucket = sim::Histogram::kBuckets;
    uint32_t end_bucket = 0;  // The bucket after the last one that is used.
  };

  void AddCountColumn(const std::string& name) {
    if (count_columns_.contains(name)) return;
    count_columns_[name] = columns_;
    ++columns_;
  }

  void AddHistogramColumns(const std::string& name, const Samples& samples) {
    if (histogram_columns_.contains(name)) return;
    HistogramColumns added{.first_column = columns_};
    for (const sim::Measures* sample : samples) {
      if (!sample->times.contains(name)) continue;
      const std::map<uint32_t, uint64_t>& counts = sample->times.at(name).counts;
      if (counts.empty()) continue;
      added.first_bucket = std::min(added.first_bucket, counts.begin()->first);
      added.end_bucket = std::max(added.end_bucket, counts.rbegin()->first + 1);
    }
    added.first_bucket = std::min(added.first_bucket, added.end_bucket);  // The range is empty if no sample has a value.
    histogram_columns_[name] = added;
    columns_ = added.max_column() + 1;
  }

  Row RowOf(const sim::Measures& sample) const {
    Row row;
    for (const auto& [name, count] : sample.counts) {
      if (count_columns_.contains(name)) row.sums.push_back({count_columns_.at(name), static_cast<double>(count)});
    }
    for (const auto& [name, histogram] : sample.times) {
      if (!histogram_columns_.contains(name)) continue;
      const HistogramColumns& columns = histogram_columns_.at(name);
      for (const auto& [bucket, count] : histogram.counts) {
        row.sums.push_back({columns.ColumnOf(bucket), static_cast<double>(count)});
      }
      row.maxima.push_back({columns.max_column(), static_cast<double>(histogram.max)});
    }
    return row;
  }

  // Combines the weighted rows into one, which has a value for each column.
  std::vector<double> Pool(const std::vector<uint32_t>& weights) const {
    std::vector<double> pool(columns_);
    for (size_t i = 0; i < rows_.size(); ++i) {
      if (weights[i] == 0) continue;
      for (const Entry& sum : rows_[i].sums) pool[sum.column] += weights[i] * sum.value;
      for (const Entry& maximum : rows_[i].maxima) pool[maximum.column] = std::max(pool[maximum.column], maximum.value);
    }
    return pool;
  }

  double RatioOf(const Statistic& statistic, const std::vector<double>& pool) const {
    const double divisor = pool[count_columns_.at(statistic.divisor)];
    return divisor == 0 ? NAN : pool[count_columns_.at(statistic.name)] / divisor;
  }

  // A percentile is the value of the nearest rank, taking the values of a bucket as evenly spread.
  double PercentileOf(const Statistic& statistic, const std::vector<double>& pool) const {
    const HistogramColumns& columns = histogram_columns_.at(statistic.name);
    const double* const counts = &pool[columns.first_column];
    const double maximum = pool[columns.max_column()];
    const double total = std::accumulate(counts, counts + columns.buckets(), 0.0);
    if (total == 0) return NAN;
    // A double cannot hold 99.9 exactly, and the error would move the rank. Thousandths are whole numbers.
    double rank = std::ceil(total * std::round(1'000 * statistic.percentile) / 100'000);
    if (rank >= total) return maximum;
    // After this loop, `rank` counts from the first value of the bucket that contains it.
    uint32_t at = 0;
    while (rank > counts[at] && at + 1 < columns.buckets()) {
      rank -= counts[at];
      ++at;
    }
    const uint32_t bucket = columns.first_bucket + at;
    const auto least = static_cast<double>(sim::Histogram::LeastOf(bucket));
    const double greatest = std::min(maximum, static_cast<double>(sim::Histogram::GreatestOf(bucket)));
    return least + (greatest - least) * (rank - 0.5) / counts[at];
  }

  const std::vector<Statistic>& statistics_;
  std::map<std::string, size_t> count_columns_;                // The column of each count, by name.
  std::map<std::string, HistogramColumns> histogram_columns_;  // The columns of each histogram, by name.
  size_t columns_ = 0;                                         // The number of all columns.
  std::vector<Row> rows_;                                      // In the order of the samples.
};

// Draws `pairs` pairs with replacement, and returns how often each was drawn.
std::vector<uint32_t> DrawResample(size_t resample, size_t pairs) {
  std::vector<uint32_t> weights(pairs);
  for (size_t i = 0; i < pairs; ++i) {
    const uint64_t drawn = Below(Draw(kBootstrapSeed, /*stream=*/0, resample, i), pairs);
    ++weights[drawn];
  }
  return weights;
}

}  // namespace

std::vector<double> Evaluate(const std::vector<Statistic>& statistics, const Samples& samples) {
  return SampleTable(statistics, samples).Evaluate(std::vector<uint32_t>(samples.size(), 1));
}

std::vector<Resampled> Bootstrap(const std::vector<Statistic>& statistics, const Samples& samples,
                                 const std::function<void(double)>& progress) {
  std::vector<Resampled> resampled(statistics.size());
  if (samples.size() < kPairsMin) return resampled;
  const SampleTable table(statistics, samples);
  for (size_t resample = 0; resample < kResamples; ++resample) {
    const std::vector<double> values = table.Evaluate(DrawResample(resample, samples.size()));
    for (size_t i = 0; i < statistics.size(); ++i) resampled[i].push_back(values[i]);
    if (progress != nullptr) progress(static_cast<double>(resample) / kResamples);
  }
  return resampled;
}

std::optional<Interval> IntervalOf(Resampled values) {
  std::erase_if(values, [](double value) { return std::isnan(value); });
  if (values.size() < kDefinedResamplesMin) return std::nullopt;
  std::sort(values.begin(), values.end());
  const size_t tail = values.size() / kResamplesPerTail;
  return Interval{values[tail], values[values.size() - 1 - tail]};
}

std::optional<Interval> IntervalOfDifference(const Resampled& base, Resampled other) {
  for (size_t i = 0; i < other.size(); ++i) other[i] -= base[i];
  return IntervalOf(std::move(other));
}

bool AreResolved(const Statistic& statistic, double a, double b) {
  const bool is_exact = statistic.is_ratio() || statistic.percentile == 100;
  if (is_exact) return true;
  const auto bucket = [&](double value) {
    return sim::Histogram::BucketOf(static_cast<uint64_t>(std::llround(value / statistic.scale)));
  };
  return bucket(a) != bucket(b);
}

std::vector<CumulativePoint> CumulativeShares(const sim::Histogram& histogram) {
  std::vector<CumulativePoint> points;
  double total = 0;
  for (const auto& [bucket, count] : histogram.counts) {
    total += static_cast<double>(count);
    const uint64_t greatest = std::min(histogram.max, sim::Histogram::GreatestOf(bucket));
    points.push_back({static_cast<double>(greatest), total});
  }
  for (CumulativePoint& point : points) point.share /= std::max(total, 1.0);
  return points;
}

}  // namespace bramah::lab
