#include "bramah/internal/campaign/short_summary.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "bramah/internal/campaign/figures.h"
#include "bramah/internal/command_line/text.h"
#include "nlohmann/json.hpp"
#include "sim/plan/families.h"

namespace bramah::cli {
namespace {

std::string VerdictLine(const nlohmann::ordered_json& report) {
  const size_t violations = report.at("violations").size();
  const char* const none = report.at("expected").empty() ? "no violation" : "no unexpected violation";
  std::string line =
      absl::StrFormat("%s: %d seeds, %s in %.0f simulated seconds", report.at("verdict").get<std::string>(),
                      report.at("seeds_run").get<uint64_t>(), violations == 0 ? none : CountWithNoun(violations, "violation"),
                      report.at("simulated_seconds").get<double>());
  if (report.contains("wall_seconds"))
    absl::StrAppendFormat(&line, " (%.1f s of real time)", report["wall_seconds"].get<double>());
  const char* separator = "; as the plan expects, violated: ";
  for (const auto& item : report.at("expected").items()) line += std::exchange(separator, ", ") + Escaped(item.key());
  return line;
}

std::string NotJudgedText(const nlohmann::ordered_json& report, uint64_t judged, uint64_t not_judged) {
  std::vector<std::string> parts;
  if (not_judged > 0) {
    parts.push_back(absl::StrFormat("%s (%.1f %%)", CountWithNoun(not_judged, "case"),
                                    100 * static_cast<double>(not_judged) / static_cast<double>(judged + not_judged)));
  }
  if (const uint64_t seeds = report.at("partly_judged"); seeds > 0) parts.push_back("parts of " + CountWithNoun(seeds, "seed"));
  const auto ignored = report.at("ignored").get<std::vector<std::string>>();
  if (!ignored.empty()) parts.push_back("the reports of " + Escaped(absl::StrJoin(ignored, ", ")));
  return parts.empty() ? "nothing" : absl::StrJoin(parts, "; ") + "; see --details";
}

}  // namespace

std::string InjectedText(const Tally& tally) {
  using sim::Family;
  constexpr std::pair<uint32_t, const char*> kNames[] = {{Family::kCrashes, "crashes or pauses"},
                                                         {Family::kPartitions, "network faults"},
                                                         {Family::kDisks, "disk faults"},
                                                         {Family::kClockSkew, "clock faults"},
                                                         {Family::kOperators, "operators' actions"}};
  std::vector<std::string> parts;
  for (const auto& [family, name] : kNames) {
    if (!tally.families().contains(family)) continue;
    const uint64_t seeds = tally.families().at(family);
    parts.push_back(absl::StrCat(name, " in ", parts.empty() ? CountWithNoun(seeds, "seed") : absl::StrCat(seeds)));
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
  return absl::StrFormat(
      "%s\ninjected: %s%s\nchecked: %s by %s; suite hash %s\navailability: %s\nnot judged: %s\n", VerdictLine(report),
      report.at("injected").get<std::string>(), report.at("weakened").empty() ? "" : "; some planned faults were weakened",
      CountWithNoun(judged, "case"), CountWithNoun(checkers, "checker"), report.at("suite_hash").get<std::string>(),
      report.at("availability").get<std::string>(), NotJudgedText(report, judged, not_judged));
}

}  // namespace bramah::cli
