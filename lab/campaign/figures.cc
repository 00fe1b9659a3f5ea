#include "lab/campaign/figures.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "core/base/time_text.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

uint64_t WholeMicroseconds(Duration time) { return static_cast<uint64_t>(time / kMicrosecond); }
double SecondsOfMicroseconds(uint64_t microseconds) { return static_cast<double>(microseconds) / 1e6; }

// Returns a line for each reason. An excuse covers many checkers, so only a few are named.
std::vector<std::string> ReasonLines(const sim::Cases& cases) {
  constexpr size_t kNamedMax = 3;
  std::map<std::string, std::pair<uint64_t, std::vector<std::string>>> by_reason;
  for (const auto& [checker, reasons] : cases.reasons) {
    for (const auto& [reason, count] : reasons) {
      by_reason[reason].first += count;
      by_reason[reason].second.emplace_back(sim::kCheckers[checker].id);
    }
  }
  std::vector<std::pair<std::string, decltype(by_reason)::mapped_type>> by_count(by_reason.begin(), by_reason.end());
  std::ranges::stable_sort(by_count, std::greater(), [](const auto& entry) { return entry.second.first; });
  std::vector<std::string> lines;
  for (const auto& [reason, total] : by_count) {
    const auto& [count, checkers] = total;
    const std::string of = checkers.size() > kNamedMax ? CountWithNoun(checkers.size(), "checker") : absl::StrJoin(checkers, ", ");
    lines.push_back(absl::StrCat("not judged: ", CountWithNoun(count, "case"), " of ", of, ", because ", reason));
  }
  return lines;
}

}  // namespace

std::string CountWithNoun(uint64_t count, const char* noun) { return absl::StrCat(count, " ", noun, count == 1 ? "" : "s"); }

void Figures::Longest::Add(uint64_t other_seed, Duration other_time) {
  if (other_time < time || (other_time == time && other_seed > seed)) return;
  time = other_time;
  seed = other_seed;
}

Figures Figures::Of(const sim::RunResult& run) {
  Figures figures;
  figures.single_ = true;
  figures.names_checkers_ = run.violations.empty();
  figures.Add(0, run);
  return figures;
}

void Figures::Add(uint64_t seed, const sim::RunResult& run) {
  outage_.Add(seed, run.longest_outage);
  call_.Add(seed, run.slowest_call);
  elections_ += run.elections;
  sessions_closed_ += run.sessions_closed;
  cases_.Add(run.cases);
  for (const std::string& what : run.weakened) ++weakened_[what];
  if (run.expected.has_value()) ++expected_[run.expected->checker];
  ignored_.insert(run.ignored.begin(), run.ignored.end());
  for (size_t i = 0; i < sim::kExcuseCount; ++i) {
    const sim::ExcuseCount& count = run.excused.counts[i];
    excuses_[i].grants += count.grants;
    excuses_[i].uses += count.uses;
    excuses_[i].seeds += count.uses > 0 ? 1 : 0;
    excuses_[i].microseconds += WholeMicroseconds(count.time);
  }
  simulated_microseconds_ += WholeMicroseconds(run.simulated);
  safety_off_microseconds_ += WholeMicroseconds(run.excused.safety_off);
}

std::string Figures::InSeeds(uint64_t seeds) const { return single_ ? "" : " in " + CountWithNoun(seeds, "seed"); }

double Figures::SafetyExcusedShare() const {
  if (simulated_microseconds_ == 0) return 0;
  return static_cast<double>(safety_off_microseconds_) / static_cast<double>(simulated_microseconds_);
}

std::string Figures::AvailabilityLine() const {
  // The results are those of an earlier release, or of runs that ended before the first election.
  if (elections_ == 0 && outage_.time == 0) return "not measured";
  const auto text = [this](const Longest& longest) {
    return TimeText(longest.time) + (single_ || longest.time == 0 ? "" : absl::StrCat(" (seed ", longest.seed, ")"));
  };
  return absl::StrCat("longest outage ", text(outage_), ", slowest call ", text(call_), ", ",
                      CountWithNoun(elections_, "election"),
                      sessions_closed_ == 0 ? "" : ", " + CountWithNoun(sessions_closed_, "session") + " closed by a master",
                      " (whole run)");
}

std::string Figures::CasesLine() const {
  const uint64_t judged = absl::c_accumulate(cases_.judged, uint64_t{0});
  const uint64_t not_judged = absl::c_accumulate(cases_.not_judged, uint64_t{0});
  if (judged + not_judged == 0) return "not counted";
  const auto checkers = static_cast<uint64_t>(absl::c_count_if(cases_.judged, [](uint64_t count) { return count > 0; }));
  return absl::StrCat(judged, " judged by ", CountWithNoun(checkers, "checker"), ", ", not_judged, " not judged");
}

std::vector<std::string> Figures::Caveats() const {
  std::vector<std::string> lines;
  if (!ignored_.empty()) lines.push_back("ignored: " + absl::StrJoin(ignored_, ", "));
  const auto counted = [this](std::string* out, const auto& item) { absl::StrAppend(out, item.first, InSeeds(item.second)); };
  if (single_) {
    for (const auto& [what, seeds] : weakened_) lines.push_back("weakened: " + what);
  } else if (!weakened_.empty()) {
    lines.push_back("weakened: " + absl::StrJoin(weakened_, ", ", counted));
  }
  for (size_t i = 0; i < sim::kExcuseCount; ++i) {
    const ExcuseTotal& total = excuses_[i];
    if (total.grants == 0) continue;
    const sim::ExcuseInfo& info = sim::KnownExcuses()[i];
    lines.push_back(absl::StrFormat("excused: %s: %s for %.1f s, %s%s", info.id, CountWithNoun(total.grants, "grant"),
                                    SecondsOfMicroseconds(total.microseconds), CountWithNoun(total.uses, "use"),
                                    total.uses == 0 ? "" : InSeeds(total.seeds)));
    if (names_checkers_) lines.back().append("; covers ").append(info.checkers);
  }
  if (safety_off_microseconds_ > 0) {
    lines.push_back(absl::StrFormat("excused: a safety checker, for %.2f %% of the simulated time", 100 * SafetyExcusedShare()));
  }
  for (std::string& line : ReasonLines(cases_)) lines.push_back(std::move(line));
  if (!expected_.empty()) lines.push_back("expected: a violation of " + absl::StrJoin(expected_, ", ", counted));
  return lines;
}

void Figures::AddTo(nlohmann::ordered_json& json) const {
  json["longest_outage_ns"] = outage_.time;
  json["slowest_call_ns"] = call_.time;
  json["elections"] = elections_;
  json["sessions_closed"] = sessions_closed_;
  json["weakened"] = weakened_;
  json["ignored"] = ignored_;
  json["expected"] = expected_;
  for (size_t i = 0; i < sim::kExcuseCount; ++i) {
    json["excuses"].push_back({{"id", sim::KnownExcuses()[i].id},
                               {"checkers", sim::KnownExcuses()[i].checkers},
                               {"grants", excuses_[i].grants},
                               {"uses", excuses_[i].uses},
                               {"seeds", excuses_[i].seeds},
                               {"seconds", SecondsOfMicroseconds(excuses_[i].microseconds)}});
  }
  json["safety_excused_share"] = SafetyExcusedShare();
  json["cases"] = nlohmann::ordered_json::array();
  for (size_t i = 0; i < sim::kCheckerCount; ++i) {
    if (cases_.judged[i] + cases_.not_judged[i] == 0) continue;
    json["cases"].push_back(
        {{"checker", sim::kCheckers[i].id}, {"judged", cases_.judged[i]}, {"not_judged", cases_.not_judged[i]}});
    if (cases_.reasons.contains(i)) json["cases"].back()["reasons"] = cases_.reasons.at(i);
  }
  json["cases_total"] = CasesLine();
  json["availability"] = AvailabilityLine();
  json["caveats"] = Caveats();
}

std::string FiguresText(const nlohmann::ordered_json& json) {
  std::string text = "availability: " + json.at("availability").get<std::string>() + "\n";
  text += "cases: " + json.at("cases_total").get<std::string>() + "\n";
  for (const nlohmann::ordered_json& line : json.at("caveats")) text += Escaped(line.get<std::string>()) + "\n";
  return text;
}

}  // namespace bramah::lab
