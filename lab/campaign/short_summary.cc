#include "lab/campaign/short_summary.h"

#include <cstdint>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "lab/campaign/figures.h"
#include "nlohmann/json.hpp"
#include "sim/plan/families.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// A family of faults, and the words for it in the summary.
struct SummaryFamily {
  uint32_t family;
  const char* name;
};

constexpr SummaryFamily kSummaryFamilies[] = {{sim::Family::kCrashes, "crashes or pauses"},
                                              {sim::Family::kPartitions, "network faults"},
                                              {sim::Family::kDisks, "disk faults"},
                                              {sim::Family::kClockSkew, "clock faults"},
                                              {sim::Family::kOperators, "operators' actions"}};

// Returns the first line: the verdict, the numbers of seeds and violations, the time, and the violations that the plan expects.
std::string VerdictLine(const nlohmann::ordered_json& report) {
  std::vector<std::string> expected;
  for (const auto& item : report.at("expected").items()) expected.push_back(Escaped(item.key()));
  const size_t violations = report.at("violations").size();
  const char* const none = expected.empty() ? "no violation" : "no unexpected violation";
  const std::string found = violations == 0 ? none : CountWithNoun(violations, "violation");
  std::string line = absl::StrFormat("%s: %s, %s in %.0f simulated seconds", report.at("verdict").get<std::string>(),
                                     CountWithNoun(report.at("seeds_run"), "seed"), found,
                                     report.at("simulated_seconds").get<double>());
  if (report.contains("wall_seconds")) {
    absl::StrAppendFormat(&line, " (%.1f s of real time)", report["wall_seconds"].get<double>());
  }
  if (!expected.empty()) absl::StrAppend(&line, "; as the plan expects, violated: ", absl::StrJoin(expected, ", "));
  return line;
}

// Lists what the verdict does not cover. `judged` and `not_judged` are the numbers of cases of all checkers together.
std::string SkippedText(const nlohmann::ordered_json& report, uint64_t judged, uint64_t not_judged) {
  std::vector<std::string> parts;
  if (not_judged > 0) {
    const double percent = 100 * static_cast<double>(not_judged) / static_cast<double>(judged + not_judged);
    parts.push_back(percent < 0.1 ? "under 0.1 % of the cases" : absl::StrFormat("%.1f %% of the cases", percent));
  }
  const uint64_t partly_judged = report.at("partly_judged");
  if (partly_judged > 0) parts.push_back("parts of " + CountWithNoun(partly_judged, "seed"));
  if (!report.at("weakened").empty()) parts.emplace_back("parts of some planned faults");
  const auto ignored = report.at("ignored").get<std::vector<std::string>>();
  if (!ignored.empty()) parts.push_back("the reports of " + Escaped(absl::StrJoin(ignored, ", ")));
  return parts.empty() ? "nothing" : absl::StrJoin(parts, "; ") + " (see --details)";
}

}  // namespace

std::string InjectedText(const Tally& tally) {
  std::vector<std::string> parts;
  for (const auto& [family, name] : kSummaryFamilies) {
    if (!tally.families().contains(family)) continue;
    const uint64_t seeds = tally.families().at(family);
    // Only the first part has the noun: "disk faults in 7 seeds, clock faults in 3".
    const std::string count = parts.empty() ? CountWithNoun(seeds, "seed") : absl::StrCat(seeds);
    parts.push_back(absl::StrCat(name, " in ", count));
  }
  return parts.empty() ? "no faults" : absl::StrJoin(parts, ", ");
}

std::string ShortSummary(const nlohmann::ordered_json& report) {
  uint64_t judged = 0;
  uint64_t not_judged = 0;
  uint64_t checkers = 0;
  for (const nlohmann::ordered_json& checker : report.at("cases")) {
    judged += checker.at("judged").get<uint64_t>();
    not_judged += checker.at("not_judged").get<uint64_t>();
    if (checker.at("judged") != 0) ++checkers;
  }
  std::string text = VerdictLine(report) + "\n";
  absl::StrAppendFormat(&text, "injected: %s\n", report.at("injected").get<std::string>());
  absl::StrAppendFormat(&text, "checked: %s by %s; suite hash %s\n", CountWithNoun(judged, "case"),
                        CountWithNoun(checkers, "checker"), report.at("suite_hash").get<std::string>());
  // Generated plans often stop a majority on purpose, so their outages tell how long the faults lasted and no more.
  if (absl::StrContains(report.at("options").get<std::string>(), "--plan ")) {
    absl::StrAppendFormat(&text, "availability: %s\n", report.at("availability").get<std::string>());
  }
  absl::StrAppendFormat(&text, "skipped: %s\n", SkippedText(report, judged, not_judged));
  return text;
}

}  // namespace bramah::lab
