#include "lab/compare/figure_list.h"

#include <optional>
#include <span>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "net_real/base/words.h"

namespace bramah::lab {
namespace {

constexpr size_t kPercentilesMax = 20;
// All distributions but that of the outages.
constexpr auto kLatencies = std::span(kComparedDistributions).subspan<1>();

std::optional<double> ParsePercentile(const std::string& text) {
  constexpr size_t kDecimalsMax = 3;
  const size_t point = text.find('.');
  if (point != std::string::npos && text.size() - point - 1 > kDecimalsMax) return std::nullopt;
  if (text.find_first_not_of("0123456789.") != std::string::npos) return std::nullopt;
  double percentile = 0;
  const bool is_number = absl::SimpleAtod(text, &percentile);
  if (!is_number || percentile <= 0 || percentile > 100) return std::nullopt;
  return percentile;
}

// Returns "median", "max", or a word such as "p99.9".
std::string PercentileWord(double percentile) {
  if (percentile == 50) return "median";
  if (percentile == 100) return "max";
  return absl::StrCat("p", percentile);
}

ComparedFigure PercentileFigure(const ComparedDistribution& distribution, double percentile) {
  const std::string word = PercentileWord(percentile);
  // In an id, a dot marks a kind of message.
  return {.id = absl::StrCat(distribution.name, "_", absl::StrReplaceAll(word, {{".", "_"}}), "_ms"),
          .label = absl::StrCat(distribution.label, ", ", word),
          .unit = "ms",
          .statistic = {.name = distribution.name, .percentile = percentile, .scale = kMillisecondsPerNanosecond}};
}

void AddTimeFigures(const std::set<double>& percentiles, std::vector<ComparedFigure>& figures) {
  const Statistic masterless{.name = "masterless_ns", .divisor = "measured_ns", .scale = 100};
  figures.push_back({"masterless_percent", "time without a master", "%", masterless});
  for (const ComparedDistribution& distribution : kComparedDistributions) {
    const bool is_outage = std::string_view(distribution.name) == "outage";
    for (const double percentile : percentiles) {
      if (!is_outage || percentile < 100) figures.push_back(PercentileFigure(distribution, percentile));
    }
    if (!is_outage) continue;
    ComparedFigure& longest = figures.emplace_back(PercentileFigure(distribution, 100));
    longest.statistic.name = kLongestOutage;
    longest.whole_run = true;
  }
}

void AddPerSeedFigures(std::vector<ComparedFigure>& figures) {
  for (const std::string name : {"calls_succeeded", "sessions_lost", "locks_lost", "elections"}) {
    const Statistic per_seed{.name = name, .divisor = "seeds"};
    figures.push_back({name, absl::StrReplaceAll(name, {{"_", " "}}) + " per seed", "", per_seed});
  }
}

Statistic CountPerSecond(const std::string& name) {
  return {.name = name, .divisor = "measured_ns", .scale = kNanosecondsPerSecond};
}

ComparedFigure MeanFigure(const ComparedDistribution& distribution) {
  const std::string name = distribution.name;
  return {.id = name + "_mean_ms",
          .label = absl::StrCat(distribution.label, ", mean"),
          .unit = "ms",
          .statistic = {.name = name + "_ns", .divisor = name + "_count", .scale = kMillisecondsPerNanosecond}};
}

ComparedFigure ThroughputFigure() {
  return {"calls_per_second", "successful calls per second", "", CountPerSecond("calls_succeeded")};
}

void AddRegionFigures(const std::set<double>& percentiles, const std::string& region, std::vector<ComparedFigure>& figures) {
  const std::string suffix = sim::kRegionMark + region;
  const auto add = [&](ComparedFigure figure) -> Statistic& {
    figure.id += suffix;
    figure.label += " in " + region;
    figure.region = region;
    figure.statistic.name += suffix;
    return figures.emplace_back(std::move(figure)).statistic;
  };
  for (const ComparedDistribution& distribution : kLatencies) {
    for (const double percentile : percentiles) add(PercentileFigure(distribution, percentile));
    add(MeanFigure(distribution)).divisor += suffix;
  }
  add(ThroughputFigure());
}

void AddTrafficFigures(const std::set<std::string>& kinds, std::vector<ComparedFigure>& figures) {
  std::vector<std::string> rates = {"messages", "bytes", "syncs"};
  rates.insert(rates.end(), kinds.begin(), kinds.end());
  for (const std::string& name : rates) {
    const size_t dot = name.find('.');
    const bool of_kind = dot != std::string::npos;
    const std::string label = of_kind ? name.substr(dot + 1) + " " + name.substr(0, dot) : name;
    const Statistic per_call{.name = name, .divisor = "calls_succeeded"};
    figures.push_back({name + "_per_second", label + " per second", "", CountPerSecond(name), of_kind});
    figures.push_back({name + "_per_call", label + " per call", "", per_call, of_kind});
  }
}

}  // namespace

absl::StatusOr<std::set<double>> ParsePercentiles(std::string_view text) {
  std::set<double> percentiles;
  for (const std::string& word : net_real::SplitWords(text)) {
    const std::optional<double> percentile = ParsePercentile(word);
    if (!percentile.has_value()) {
      return absl::InvalidArgumentError("'" + word + "' is not a number from 0.001 to 100 with at most three decimals");
    }
    percentiles.insert(*percentile);
  }
  if (percentiles.empty() || percentiles.size() > kPercentilesMax) {
    return absl::InvalidArgumentError(absl::StrCat("the list has ", percentiles.size(), " numbers, not 1 to ", kPercentilesMax));
  }
  return percentiles;
}

std::vector<ComparedFigure> ListFigures(const std::set<double>& percentiles, const std::set<std::string>& kinds,
                                        const std::set<std::string>& regions) {
  std::vector<ComparedFigure> figures;
  AddTimeFigures(percentiles, figures);
  AddPerSeedFigures(figures);
  AddTrafficFigures(kinds, figures);
  // A new figure goes last, because scripts may read the columns of the CSV file by position.
  figures.push_back(ThroughputFigure());
  figures.push_back({"failed_calls_per_second", "failed calls per second", "", CountPerSecond("calls_failed")});
  for (const ComparedDistribution& distribution : kLatencies) figures.push_back(MeanFigure(distribution));
  for (const std::string& region : regions) AddRegionFigures(percentiles, region, figures);
  return figures;
}

std::vector<ComparedFigure> ListServiceFigures(const std::set<double>& percentiles) {
  std::vector<ComparedFigure> figures;
  for (const ComparedDistribution& distribution : kServiceDistributions) {
    for (const double percentile : percentiles) figures.push_back(PercentileFigure(distribution, percentile));
  }
  figures.push_back({"service_operations_per_second", "service operations per second", "", CountPerSecond(kServiceCompleted)});
  const Statistic unanswered{.name = "service_unanswered", .divisor = "seeds"};
  figures.push_back({"service_unanswered", "unanswered service operations per seed", "", unanswered});
  return figures;
}

}  // namespace bramah::lab
