#include "bramah/internal/campaign/compare/comparison.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "bramah/internal/campaign/report.h"
#include "bramah/internal/command_line/text.h"
#include "sim/trace/event_text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr double kMillisecondsPerNanosecond = 1e-6;
constexpr double kNanosecondsPerSecond = 1e9;

// A histogram of sim::Measures whose percentiles and curve are compared.
struct ComparedDistribution {
  const char* name;
  const char* label;
  bool with_max = false;  // The maximum is a figure too, beside the median and the 99th percentile.
};

constexpr ComparedDistribution kDistributions[] = {
    {"outage", "outage", /*with_max=*/true}, {"read", "read latency"}, {"write", "write latency"}, {"grant", "lock grant"}};

// Returns whether the variant's results contain what the figure with the id `figure` needs. Those of an earlier release have at
// most the elections and the longest outage.
bool CanEvaluate(const Variant& variant, const std::string& figure) {
  if (variant.measured) return true;
  if (figure != "elections" && figure != "outage_max_ms") return false;
  const auto has_elections = [](const auto& seed) { return seed.second.measures.counts.at("elections") > 0; };
  return absl::c_any_of(variant.seeds, has_elections);
}

// Returns the number of the variant's results, without the seeds that were left out because their plans cannot take its values.
uint64_t SeedsRunIn(const Variant& variant) { return variant.tally.size() - variant.tally.left_out().size(); }

// Returns the names of all counts of a single kind of message. Such a name is that of its total, a dot, and the kind.
std::set<std::string> NamesOfCountsByKind(const std::vector<Variant>& variants) {
  std::set<std::string> names;
  for (const Variant& variant : variants) {
    for (const auto& [seed, kept] : variant.seeds) {
      for (const auto& [name, count] : kept.measures.counts) {
        if (name.find('.') != std::string::npos) names.insert(name);
      }
    }
  }
  return names;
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

// Quotes `text` for a CSV file. A spreadsheet would take text that begins with =, +, - or @ for a formula, so such text gets an
// apostrophe in front.
std::string CsvText(const std::string& text) {
  const bool is_formula = !text.empty() && text.find_first_not_of(' ') == text.find_first_of("=+-@");
  return absl::StrCat("\"", is_formula ? "'" : "", absl::StrReplaceAll(Escaped(text), {{"\"", "\"\""}}), "\"");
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
    const size_t dot = name.find('.');
    if (dot != std::string::npos) counts[name.substr(0, dot)] += count;  // The total over all kinds of messages.
  }
  counts.insert({{"seeds", 1}, {"measured_ns", static_cast<uint64_t>(run.simulated)}, {"elections", run.elections}});
  if (!run.measures.counts.empty()) {
    measured = true;
  } else if (run.longest_outage > 0) {
    // An earlier release kept no histogram, but its longest outage gives the right maximum.
    seed.measures.times["outage"].Add(static_cast<uint64_t>(run.longest_outage));
  }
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

Comparison::Comparison(const std::vector<Variant>& variants, const FigureOptions&) : variants_(variants) {
  for (const auto& entry : variants.front().seeds) {
    const auto has_it = [&entry](const Variant& variant) { return variant.seeds.contains(entry.first); };
    if (absl::c_all_of(variants, has_it)) pairs_.push_back(entry.first);
  }
  AddTimeFigures();
  AddPerSeedFigures();
  AddTrafficFigures();
}

void Comparison::AddTimeFigures() {
  const Statistic masterless{.name = "masterless_ns", .divisor = "measured_ns", .scale = 100};
  figures_.push_back({"masterless_percent", "time without a master", "%", masterless});
  for (const ComparedDistribution& distribution : kDistributions) {
    const auto add = [&](const char* word, double percentile) {
      figures_.push_back(
          {.id = absl::StrCat(distribution.name, "_", word, "_ms"),
           .label = absl::StrCat(distribution.label, ", ", word),
           .unit = "ms",
           .statistic = {.name = distribution.name, .percentile = percentile, .scale = kMillisecondsPerNanosecond}});
    };
    add("median", 50);
    add("p99", 99);
    if (distribution.with_max) add("max", 100);
  }
}

void Comparison::AddPerSeedFigures() {
  for (const std::string name : {"calls_succeeded", "sessions_lost", "locks_lost", "elections"}) {
    const Statistic per_seed{.name = name, .divisor = "seeds"};
    figures_.push_back({name, absl::StrReplaceAll(name, {{"_", " "}}) + " per seed", "", per_seed});
  }
}

void Comparison::AddTrafficFigures() {
  const std::set<std::string> kinds = NamesOfCountsByKind(variants_);
  std::vector<std::string> rates = {"messages", "bytes", "syncs"};
  rates.insert(rates.end(), kinds.begin(), kinds.end());
  for (const std::string& name : rates) {
    const size_t dot = name.find('.');
    const bool of_kind = dot != std::string::npos;
    const std::string label = of_kind ? name.substr(dot + 1) + " " + name.substr(0, dot) : name;
    const Statistic per_second{.name = name, .divisor = "measured_ns", .scale = kNanosecondsPerSecond};
    const Statistic per_call{.name = name, .divisor = "calls_succeeded"};
    figures_.push_back({name + "_per_second", label + " per second", "", per_second, of_kind});
    figures_.push_back({name + "_per_call", label + " per call", "", per_call, of_kind});
  }
}

std::vector<Statistic> Comparison::Statistics() const {
  std::vector<Statistic> statistics;
  statistics.reserve(figures_.size());
  for (const Figure& figure : figures_) statistics.push_back(figure.statistic);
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

ordered_json Comparison::FiguresJson(const std::function<void(double)>& progress) const {
  const std::vector<Statistic> statistics = Statistics();
  const Samples base_samples = SamplesOf(variants_.front());
  const std::vector<double> base_values = ValuesOf(variants_.front());
  ordered_json figures = ordered_json::array();
  for (size_t i = 0; i < figures_.size(); ++i) {
    const Figure& figure = figures_[i];
    figures.push_back({{"id", figure.id}, {"label", figure.label}, {"unit", figure.unit}, {"of_kind", figure.of_kind}});
    figures[i]["values"].push_back(NumberOrNull(base_values[i]));
  }
  for (size_t number = 1; number < variants_.size(); ++number) {
    // Each variant after the base has an equal part of the work.
    const auto show_progress = [&](double share) {
      if (progress != nullptr) progress((static_cast<double>(number - 1) + share) / static_cast<double>(variants_.size() - 1));
    };
    const std::vector<double> values = ValuesOf(variants_[number]);
    const std::vector<std::optional<Interval>> intervals =
        DifferenceIntervals(statistics, base_samples, SamplesOf(variants_[number]), show_progress);
    for (size_t i = 0; i < figures_.size(); ++i) {
      figures[i]["values"].push_back(NumberOrNull(values[i]));
      figures[i]["differences"].push_back(DifferenceJson(statistics[i], base_values[i], values[i], intervals[i]));
    }
  }
  return figures;
}

ordered_json Comparison::DistributionsJson() const {
  ordered_json distributions = ordered_json::array();
  for (const ComparedDistribution& distribution : kDistributions) {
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
    if (variant.measured) continue;
    notes.push_back(absl::StrCat(variant.name, " is from version ", variant.header.version,
                                 ", and lacks the time without a master, percentiles, calls, losses, messages, bytes and syncs"));
  }
  if (pairs_.size() < kPairsMin) notes.push_back(absl::StrCat("intervals need at least ", kPairsMin, " pairs; run more seeds"));
  return notes;
}

ordered_json Comparison::Json(const std::function<void(double)>& progress) const {
  ordered_json variants = ordered_json::array();
  for (const Variant& variant : variants_) {
    const CampaignHeader& header = variant.header;
    variants.push_back({{"name", variant.name},
                        {"version", header.version},
                        {"build", header.build},
                        {"options", std::string(absl::StripPrefix(header.options, " "))},
                        {"seeds_run", SeedsRunIn(variant)},
                        {"seeds_left_out", LeftOutJson(variant.tally.left_out())}});
  }
  const ordered_json violations = ViolationsJson(variants_);
  const std::optional<uint64_t> matching = MatchingSchedules();
  return {{"verdict", violations.empty() ? "ok" : "violation"},
          {"variants", variants},
          {"pairs", pairs_.size()},
          {"pairs_matching", matching.has_value() ? ordered_json(*matching) : ordered_json()},
          {"notes", Notes()},
          {"violations", violations},
          {"figures", FiguresJson(progress)},
          {"distributions", DistributionsJson()}};
}

std::string Comparison::Csv() const {
  const std::vector<Statistic> statistics = Statistics();
  std::string csv = "variant,seed,violation,measured_seconds";
  for (const Figure& figure : figures_) absl::StrAppend(&csv, ",", figure.of_kind ? CsvText(figure.id) : figure.id);
  for (const uint64_t seed : pairs_) {
    for (const Variant& variant : variants_) {
      const Variant::Seed& kept = variant.seeds.at(seed);
      const double seconds = static_cast<double>(kept.measures.counts.at("measured_ns")) / kNanosecondsPerSecond;
      absl::StrAppendFormat(&csv, "\n%s,%d,%s,%.9g", CsvText(variant.name), seed, CsvText(kept.checker), seconds);
      const std::vector<double> values = Evaluate(statistics, {&kept.measures});
      for (size_t i = 0; i < values.size(); ++i) {
        csv += ",";
        const bool is_defined = !std::isnan(values[i]) && CanEvaluate(variant, figures_[i].id);
        if (is_defined) absl::StrAppendFormat(&csv, "%.9g", values[i]);
      }
    }
  }
  return csv + "\n";
}

}  // namespace bramah::cli
