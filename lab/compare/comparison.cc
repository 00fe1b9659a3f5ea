#include "lab/compare/comparison.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "lab/campaign/report.h"
#include "lab/compare/period.h"
#include "lab/compare/variant_grid.h"
#include "sim/trace/event_text.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

using nlohmann::ordered_json;

// Returns whether the variant's results contain what the figure with the id `figure` needs. Those of release 0.5 lack the failed
// calls, and earlier ones have at most the elections and the longest outage.
bool CanEvaluate(const Variant& variant, const std::string& figure) {
  if (variant.measured) return !variant.includes_start || figure != "failed_calls_per_second";
  if (figure != "elections" && figure != "outage_max_ms") return false;
  const auto has_elections = [](const auto& seed) { return seed.second.measures.counts.at("elections") > 0; };
  return absl::c_any_of(variant.seeds, has_elections);
}

// Returns the number of the variant's results, without the seeds that were left out because their plans cannot take its values.
uint64_t SeedsRunIn(const Variant& variant) { return variant.tally.size() - variant.tally.left_out().size(); }

// The name of a count of a single kind of message is that of its total, a dot, and the kind. A region's name may have dots too.
bool IsOfKind(const std::string& name) { return name.find('.') < name.find(sim::kRegionMark); }

bool HasServiceFigures(const std::vector<Variant>& variants) {
  for (const Variant& variant : variants) {
    for (const auto& [seed, kept] : variant.seeds) {
      if (kept.measures.counts.contains(kServiceCompleted)) return true;
    }
  }
  return false;
}

// Returns the figures that the results of `variants` have.
std::vector<ComparedFigure> FiguresOf(const std::vector<Variant>& variants, const FigureOptions& options) {
  std::set<std::string> kinds;
  std::set<std::string> regions;
  for (const Variant& variant : variants) {
    for (const auto& [seed, kept] : variant.seeds) {
      for (const auto& [name, count] : kept.measures.counts) {
        if (IsOfKind(name)) kinds.insert(name);
        if (const size_t mark = name.find(sim::kRegionMark); mark != std::string::npos) regions.insert(name.substr(mark + 1));
      }
    }
  }
  const std::set<double> percentiles = ParsePercentiles(options.percentiles).value_or(std::set<double>());
  std::vector<ComparedFigure> figures;
  if (HasServiceFigures(variants)) figures = ListServiceFigures(percentiles);
  for (ComparedFigure& figure : ListFigures(percentiles, kinds, regions)) figures.push_back(std::move(figure));
  return figures;
}

ordered_json NumberOrNull(double value) { return std::isnan(value) ? ordered_json() : ordered_json(value); }

// Returns how a variant's `value` of `statistic` differs from the base's, or null if one of them is undefined.
ordered_json DifferenceJson(const Statistic& statistic, double base, double value, const std::optional<Interval>& interval) {
  if (std::isnan(base) || std::isnan(value)) return nullptr;
  const bool is_clear = interval.has_value() && !interval->HasZero() && AreResolved(statistic, base, value);
  return {{"value", value - base},
          {"low", NumberOrNull(interval.has_value() ? interval->low : NAN)},
          {"high", NumberOrNull(interval.has_value() ? interval->high : NAN)},
          {"clear", is_clear}};
}

ordered_json IntervalJson(double value, const std::optional<Interval>& interval) {
  if (std::isnan(value) || !interval.has_value()) return nullptr;
  return {{"low", interval->low}, {"high", interval->high}};
}

ordered_json CoordinatesJson(const Variant& variant) {
  ordered_json list = ordered_json::array();
  for (const Coordinate& coordinate : variant.coordinates) {
    list.push_back({{"name", coordinate.name},
                    {"text", coordinate.text},
                    {"number", NumberOrNull(coordinate.number.value_or(NAN))},
                    {"unit", coordinate.unit}});
  }
  return list;
}

// Quotes `text` for a CSV file. A spreadsheet would take text that begins with =, +, - or @ for a formula, so such text gets an
// apostrophe in front.
std::string CsvText(const std::string& text) {
  const bool is_formula = !text.empty() && text.find_first_not_of(' ') == text.find_first_of("=+-@");
  return absl::StrCat("\"", is_formula ? "'" : "", absl::StrReplaceAll(Escaped(text), {{"\"", "\"\""}}), "\"");
}

// Returns the name of the coordinate's column in the CSV file. Like the id of a figure, it ends in the unit.
std::string CsvColumnOf(const Coordinate& coordinate) {
  return coordinate.unit.empty() ? coordinate.name : coordinate.name + "_" + coordinate.unit;
}

// Returns the names of the CSV file's columns for the dimensions of `variants`.
std::vector<std::string> CsvColumnsOfDimensions(const std::vector<Variant>& variants) {
  std::vector<std::string> columns;
  for (const Variant& variant : variants) {
    for (const Coordinate& coordinate : variant.coordinates) {
      if (!absl::c_linear_search(columns, CsvColumnOf(coordinate))) columns.push_back(CsvColumnOf(coordinate));
    }
  }
  return columns;
}

// Returns the variant's value in one of those columns, which is empty if the variant lacks the dimension.
std::string CsvCoordinate(const Variant& variant, const std::string& column) {
  for (const Coordinate& coordinate : variant.coordinates) {
    if (CsvColumnOf(coordinate) != column) continue;
    return coordinate.number.has_value() ? absl::StrFormat("%.15g", *coordinate.number) : CsvText(coordinate.text);
  }
  return "";
}

// Returns the count `name`, a time in nanoseconds, in seconds.
std::string CsvSeconds(const sim::Measures& measures, const std::string& name) {
  return absl::StrFormat("%.9g", static_cast<double>(measures.counts.at(name)) / kNanosecondsPerSecond);
}

// Returns an item for each variant and each checker that it violates, with the number of violations and an example.
ordered_json ViolationsJson(const std::vector<Variant>& variants) {
  ordered_json list = ordered_json::array();
  for (const Variant& variant : variants) {
    std::map<std::string, FailureGroup> by_checker;
    for (const auto& [key, group] : variant.tally.groups()) {
      const auto [known, is_new] = by_checker.emplace(key.first, group);
      if (!is_new) known->second.count += group.count;
    }
    for (const auto& [checker, group] : by_checker) {
      ordered_json json = ViolationJson(group.violation, group.seed, ReproOfSeed(variant.header, group.seed));
      json.update({{"variant", variant.name}, {"count", group.count}, {"message", sim::ReadableText(group.violation.message)}});
      list.push_back(json);
    }
  }
  return list;
}

}  // namespace

void Variant::Keep(const SeedResult& result) {
  const sim::RunResult& run = result.run;
  if (result.left_out || run.events == 0) return;
  const std::string checker = run.violations.empty() ? "" : run.violations[0].checker;
  // A run stops at each violation but an unmet expectation.
  const bool ended_early = run.expected.has_value() || (!checker.empty() && checker != "plan.expectation");
  Seed& seed = seeds[result.seed];
  seed = {result.schedule, checker, ended_early, run.measures};
  std::map<std::string, uint64_t>& counts = seed.measures.counts;
  for (const auto& [name, count] : run.measures.counts) {
    if (IsOfKind(name)) counts[name.substr(0, name.find('.'))] += count;  // The total over all kinds of messages.
  }
  counts["seeds"] = 1;
  if (run.longest_outage > 0) seed.measures.times[kLongestOutage].Add(static_cast<uint64_t>(run.longest_outage));
  if (!run.measures.counts.empty()) measured = true;
  if (counts.contains("measured_until_ns")) {
    counts.insert({{"measured_since_ns", 0}, {"measured_ns", 0}, {"elections", 0}});
    return;
  }
  includes_start = true;
  counts.insert({{"measured_since_ns", 0}, {"measured_ns", static_cast<uint64_t>(run.simulated)}, {"elections", run.elections}});
  counts["measured_until_ns"] = counts.at("measured_ns");
}

std::optional<net_real::Failure> ReadVariant(const std::string& directory, Variant& variant, const SeedSet& wanted) {
  std::vector<ResultFile> files;
  if (auto failure = ListResultFiles(directory, files)) return failure;
  if (files.empty()) {
    return net_real::Failure{net_real::kExitBadData, "no_results", Escaped(directory) + " has no results",
                             "name a directory of 'sim run --out', or those inside that of 'sim compare --out'"};
  }
  if (auto failure = CheckSameCampaign(files.front(), files)) return failure;
  variant.header = files.front().header;
  uint64_t dropped = 0;
  const auto keep = [&variant](const SeedResult& result) { variant.Keep(result); };
  for (const ResultFile& file : files) {
    if (auto failure = ReadResults(file, wanted, variant.tally, dropped, keep)) return failure;
  }
  return std::nullopt;
}

Comparison::Comparison(const std::vector<Variant>& variants, const FigureOptions& options)
    : variants_(variants), figures_(FiguresOf(variants, options)), x_figure_(options.x) {
  for (const auto& entry : variants.front().seeds) {
    const auto has_it = [&entry](const Variant& variant) { return variant.seeds.contains(entry.first); };
    if (absl::c_all_of(variants, has_it)) pairs_.push_back(entry.first);
  }
}

std::vector<Statistic> Comparison::Statistics() const {
  std::vector<Statistic> statistics;
  statistics.reserve(figures_.size());
  for (const ComparedFigure& figure : figures_) statistics.push_back(figure.statistic);
  return statistics;
}

Samples Comparison::SamplesOf(const Variant& variant) const {
  Samples samples;
  for (const uint64_t seed : pairs_) samples.push_back(&variant.seeds.at(seed).measures);
  return samples;
}

std::vector<double> Comparison::ValuesOf(const Variant& variant) const {
  std::vector<double> values = Evaluate(Statistics(), SamplesOf(variant));
  for (size_t i = 0; i < figures_.size(); ++i) {
    if (!CanEvaluate(variant, figures_[i].id)) values[i] = NAN;
  }
  return values;
}

ordered_json Comparison::VariantsJson() const {
  ordered_json variants = ordered_json::array();
  for (const Variant& variant : variants_) {
    const CampaignHeader& header = variant.header;
    variants.push_back({{"name", variant.name},
                        {"version", header.version},
                        {"build", header.build},
                        {"options", std::string(absl::StripPrefix(header.options, " "))},
                        {"seeds_run", SeedsRunIn(variant)},
                        {"seeds_left_out", LeftOutJson(variant.tally.left_out())},
                        {"coordinates", CoordinatesJson(variant)},
                        {"period", PeriodJson(SamplesOf(variant))}});
  }
  const VariantGrid grid = GridOfVariants(variants);
  for (size_t i = 0; i < variants.size(); ++i) variants[i]["base"] = grid.BaseOf(i);
  return variants;
}

ordered_json Comparison::FiguresJson(const ordered_json& variants, const std::function<void(double)>& progress) const {
  // Both lists have an item for each variant, with an item for each figure.
  std::vector<std::vector<double>> values;
  std::vector<std::vector<Resampled>> resampled;
  for (const Variant& variant : variants_) {
    const auto done = static_cast<double>(resampled.size());
    const auto show_progress = [&](double share) {
      if (progress != nullptr) progress((done + share) / static_cast<double>(variants_.size()));
    };
    values.push_back(ValuesOf(variant));
    resampled.push_back(Bootstrap(Statistics(), SamplesOf(variant), show_progress));
  }
  ordered_json figures = ordered_json::array();
  for (size_t i = 0; i < figures_.size(); ++i) {
    const ComparedFigure& figure = figures_[i];
    ordered_json json = {{"id", figure.id}, {"label", figure.label}, {"unit", figure.unit}, {"of_kind", figure.of_kind}};
    json["region"] = figure.region;
    json["whole_run"] = figure.whole_run;
    for (size_t variant = 0; variant < variants_.size(); ++variant) {
      const double value = values[variant][i];
      json["values"].push_back(NumberOrNull(value));
      json["intervals"].push_back(IntervalJson(value, IntervalOf(resampled[variant][i])));
      if (variant == 0) continue;
      const size_t base = variants[variant]["base"];
      const std::optional<Interval> interval = IntervalOfDifference(resampled[base][i], resampled[variant][i]);
      json["differences"].push_back(DifferenceJson(figure.statistic, values[base][i], value, interval));
    }
    figures.push_back(json);
  }
  return figures;
}

ordered_json Comparison::DistributionsJson() const {
  ordered_json distributions = ordered_json::array();
  std::vector<ComparedDistribution> compared;
  if (HasServiceFigures(variants_)) compared.assign(std::begin(kServiceDistributions), std::end(kServiceDistributions));
  compared.insert(compared.end(), std::begin(kComparedDistributions), std::end(kComparedDistributions));
  for (const ComparedDistribution& distribution : compared) {
    const std::string name = distribution.name;
    ordered_json curves = ordered_json::array();
    for (const Variant& variant : variants_) {
      sim::Histogram pooled;
      for (const sim::Measures* sample : SamplesOf(variant)) {
        if (variant.measured && sample->times.contains(name)) pooled.Merge(sample->times.at(name));
      }
      ordered_json& curve = curves.emplace_back(ordered_json::array());
      for (const CumulativePoint& point : CumulativeShares(pooled)) {
        curve.push_back({point.value * kMillisecondsPerNanosecond, point.share});
      }
    }
    distributions.push_back({{"id", name}, {"label", distribution.label}, {"curves", curves}});
  }
  return distributions;
}

std::optional<uint64_t> Comparison::MatchingSchedules() const {
  if (!absl::c_all_of(variants_, [](const Variant& variant) { return variant.measured; })) return std::nullopt;
  return absl::c_count_if(pairs_, [this](uint64_t seed) {
    const uint64_t schedule = variants_.front().seeds.at(seed).schedule;
    return absl::c_all_of(variants_, [&](const Variant& variant) { return variant.seeds.at(seed).schedule == schedule; });
  });
}

std::vector<std::string> Comparison::Notes() const {
  std::vector<std::string> notes;
  std::map<uint64_t, std::string> left_out;
  for (const Variant& variant : variants_) left_out.insert(variant.tally.left_out().begin(), variant.tally.left_out().end());
  if (!left_out.empty()) notes.push_back(LeftOutText(LeftOutJson(left_out)));
  for (const Variant& variant : variants_) {
    const auto note = [&](uint64_t seeds, const char* what) {
      if (seeds > 0) notes.push_back(absl::StrCat(variant.name, ": ", CountWithNoun(seeds, "seed"), what));
    };
    const auto is_unshared = [&](const auto& seed) {
      return !absl::c_binary_search(pairs_, seed.first) && !left_out.contains(seed.first);
    };
    const auto ended_early = [&variant](uint64_t seed) { return variant.seeds.at(seed).ended_early; };
    const auto unshared = static_cast<uint64_t>(absl::c_count_if(variant.seeds, is_unshared));
    const auto cut_short = static_cast<uint64_t>(absl::c_count_if(pairs_, ended_early));
    note(unshared, " that another variant lacks; only shared seeds are compared");
    note(SeedsRunIn(variant) - variant.seeds.size(), " without figures, after a crash or a hang");
    note(cut_short, " with a violation, measured only up to it");
    const std::vector<std::string> idle = variant.tally.without_effect();
    if (!idle.empty()) notes.push_back(absl::StrCat(variant.name, ": no effect with any seed: ", absl::StrJoin(idle, "; ")));
    if (variant.measured && variant.includes_start) {
      notes.push_back(absl::StrCat(variant.name, " is from version ", variant.header.version,
                                   ", which measured each run from time 0, before the cell served"));
    }
    if (variant.measured) continue;
    notes.push_back(absl::StrCat(variant.name, " is from version ", variant.header.version,
                                 ", and lacks the time without a master, percentiles, calls, losses, messages, bytes and syncs"));
  }
  if (LacksXFigure()) notes.push_back(absl::StrCat("no variant has a value of ", x_figure_, ", so the plots ignore --x"));
  if (pairs_.size() < kPairsMin) notes.push_back(absl::StrCat("intervals need at least ", kPairsMin, " pairs; run more seeds"));
  return notes;
}

bool Comparison::LacksXFigure() const {
  const auto figure = absl::c_find_if(figures_, [this](const ComparedFigure& each) { return each.id == x_figure_; });
  if (figure == figures_.end()) return false;
  const auto index = static_cast<size_t>(figure - figures_.begin());
  return absl::c_all_of(variants_, [&](const Variant& variant) { return std::isnan(ValuesOf(variant)[index]); });
}

ordered_json Comparison::Json(const std::function<void(double)>& progress) const {
  const ordered_json variants = VariantsJson();
  Samples runs;
  for (const Variant& variant : variants_) absl::c_copy(SamplesOf(variant), std::back_inserter(runs));
  const ordered_json violations = ViolationsJson(variants_);
  const std::optional<uint64_t> matching = MatchingSchedules();
  return {{"verdict", violations.empty() ? "ok" : "violation"},
          {"variants", variants},
          {"pairs", pairs_.size()},
          {"pairs_matching", matching.has_value() ? ordered_json(*matching) : ordered_json()},
          {"period", PeriodJson(runs)},
          {"notes", Notes()},
          {"violations", violations},
          {"figures", FiguresJson(variants, progress)},
          {"distributions", DistributionsJson()}};
}

std::string Comparison::Csv() const {
  const std::vector<Statistic> statistics = Statistics();
  std::string csv = "variant,seed,violation,measured_seconds";
  for (const ComparedFigure& figure : figures_) {
    absl::StrAppend(&csv, ",", figure.of_kind || !figure.region.empty() ? CsvText(figure.id) : figure.id);
  }
  csv += ",measured_since_seconds,measured_until_seconds";
  const std::vector<std::string> dimensions = CsvColumnsOfDimensions(variants_);
  for (const std::string& dimension : dimensions) absl::StrAppend(&csv, ",", CsvText(dimension));
  for (const uint64_t seed : pairs_) {
    for (const Variant& variant : variants_) {
      const Variant::Seed& kept = variant.seeds.at(seed);
      absl::StrAppendFormat(&csv, "\n%s,%d,%s,%s", CsvText(variant.name), seed, CsvText(kept.checker),
                            CsvSeconds(kept.measures, "measured_ns"));
      const std::vector<double> values = Evaluate(statistics, {&kept.measures});
      for (size_t i = 0; i < values.size(); ++i) {
        csv += ",";
        const bool is_defined = !std::isnan(values[i]) && CanEvaluate(variant, figures_[i].id);
        if (is_defined) absl::StrAppendFormat(&csv, "%.9g", values[i]);
      }
      for (const char* end : {"measured_since_ns", "measured_until_ns"})
        absl::StrAppend(&csv, ",", CsvSeconds(kept.measures, end));
      for (const std::string& dimension : dimensions) absl::StrAppend(&csv, ",", CsvCoordinate(variant, dimension));
    }
  }
  return csv + "\n";
}

}  // namespace bramah::lab
