// The result of `sim compare`. A variant is a campaign: a range of seeds that were run with one setting. A comparison takes the
// seeds that all variants have, and computes figures such as outages, latencies and traffic for each variant, with their
// differences from a base. lab/compare/format.md describes the result.
#ifndef BRAMAH_LAB_COMPARE_COMPARISON_H_
#define BRAMAH_LAB_COMPARE_COMPARISON_H_

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "lab/campaign/campaign_files.h"
#include "lab/compare/figure_list.h"
#include "lab/compare/figure_options.h"
#include "lab/compare/statistics.h"

namespace bramah::lab {

// The value that a variant has in one dimension of a comparison, such as the number of replicas.
struct Coordinate {
  std::string name;                   // The dimension's name, such as "replicas". It titles an axis and a column of the CSV file.
  std::string text;                   // The value for people, with its unit: "3", "1.5s", "true".
  std::optional<double> number = {};  // The value in `unit`. Nothing if the value is only a name.
  std::string unit = {};              // "ms" for a duration. Empty for a plain number.
};

// A campaign that takes part in a comparison.
struct Variant {
  // What a comparison needs of the run of one seed.
  struct Seed {
    uint64_t schedule = 0;     // The hash of the plan's faults and operations, as in SeedResult.
    std::string checker;       // The checker of the run's first violation. Empty if there is none.
    bool ended_early = false;  // The run stopped at a violation, whether its plan expected that or not.
    // The run's measures. Keep adds the totals "messages" and "bytes", the count "seeds" and the histogram kLongestOutage. For an
    // earlier release, it also supplies the measured period and the count "elections".
    sim::Measures measures;
  };

  // Adds `result` to `seeds`, unless its seed was left out or its run did not return.
  void Keep(const SeedResult& result);

  std::string name;                     // The variant's name in tables and plots.
  CampaignHeader header = {};           // The version and the options with which the campaign ran.
  Tally tally = {};                     // All results that were read, including those that Keep skips.
  std::map<uint64_t, Seed> seeds = {};  // The runs that have figures, by seed.
  // False if an earlier release ran the campaign, which kept only the elections and the longest outage.
  bool measured = false;
  // One item for each dimension, in the same order in all variants. The first dimension is the x axis of the plots, and a second
  // makes a series for each of its values. Empty if the variants have only names.
  std::vector<Coordinate> coordinates = {};
  // True if an earlier release ran the campaign, which measured each run from time 0.
  bool includes_start = false;
};

// Reads the `wanted` seeds of the campaign in `directory` into `variant`. Fails with exit code 65 if the directory has no results
// or those of several campaigns, and with 74 if it is unreadable.
std::optional<net_real::Failure> ReadVariant(const std::string& directory, Variant& variant,
                                             const SeedSet& wanted = {0, UINT64_MAX});

// Compares each variant with its base, on the seeds that all of them have. VariantGrid::BaseOf chooses the base.
class Comparison {
 public:
  // REQUIRES: there are at least two variants, and they outlive this object. CheckFigureOptions accepts `options`.
  explicit Comparison(const std::vector<Variant>& variants, const FigureOptions& options = {});

  // The seeds that all variants have measured, in ascending order.
  const std::vector<uint64_t>& pairs() const { return pairs_; }

  // Returns the whole result, from which the table and the page are made. `progress` gets the share of the work that is done,
  // unless it is null. REQUIRES: there are pairs.
  nlohmann::ordered_json Json(const std::function<void(double)>& progress = nullptr) const;
  // Returns a CSV file with a header, and a row of figures for each paired seed and variant.
  std::string Csv() const;

 private:
  // Returns the statistic of each figure.
  std::vector<Statistic> Statistics() const;
  // Returns the variant's measures of the paired seeds.
  Samples SamplesOf(const Variant& variant) const;
  // Returns the value of each figure for the paired seeds together. It is NaN if the variant lacks the figure.
  std::vector<double> ValuesOf(const Variant& variant) const;
  nlohmann::ordered_json VariantsJson() const;
  // `variants` comes from VariantsJson.
  nlohmann::ordered_json FiguresJson(const nlohmann::ordered_json& variants, const std::function<void(double)>& progress) const;
  nlohmann::ordered_json DistributionsJson() const;
  // Returns how many paired seeds have the same faults and operations in all variants. Nothing if a variant does not say.
  std::optional<uint64_t> MatchingSchedules() const;
  // Returns sentences on the seeds and figures that the comparison lacks.
  std::vector<std::string> Notes() const;
  // Returns whether --x names a figure that no variant has.
  bool LacksXFigure() const;

  const std::vector<Variant>& variants_;
  std::vector<uint64_t> pairs_;
  std::vector<ComparedFigure> figures_;  // In the order of the output.
  std::string x_figure_;                 // The id of the figure of --x, or empty.
};

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_COMPARISON_H_
