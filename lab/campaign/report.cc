#include "lab/campaign/report.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "core/base/time_text.h"
#include "lab/campaign/short_summary.h"
#include "sim/plan/plan.h"
#include "sim/trace/event_text.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

using nlohmann::ordered_json;

constexpr size_t kMissingListedMax = 20;

// The sets of seeds that were to be run, each with a directory that has part of it.
std::map<SeedSet, std::string> ExpectedSets(const ReportArgs& args) {
  std::map<SeedSet, std::string> sets;
  for (const ResultFile& file : args.files) sets.emplace(file.header.seeds, file.directory);
  std::set<SeedSet> completed;  // by their shard 0
  for (const ResultFile& file : args.files) {
    SeedSet set = file.header.seeds;
    set.shard = 0;
    if (!args.other_shards || completed.contains(set)) continue;
    completed.insert(set);
    for (; set.shard < set.shards; ++set.shard) sets.emplace(set, file.directory);
  }
  return sets;
}

std::string ResumeCommand(const CampaignHeader& header, const SeedSet& set, const std::string& directory) {
  std::string command = absl::StrCat(header.program, " run --seeds ", set.first, "..", set.end, header.options);
  if (set.shards > 1) absl::StrAppend(&command, " --shard ", set.shard, "/", set.shards);
  return command + " --out " + Quoted(directory);
}

// Returns an item for each shard that lacks seeds. It looks at no more seeds than there are results, however large the range is.
ordered_json MissingJson(const Tally& tally, const ReportArgs& args) {
  ordered_json missing = ordered_json::array();
  if (args.open_ended) return missing;
  const std::vector<uint64_t> seeds = tally.Seeds();
  std::map<SeedSet, std::vector<uint64_t>> counts;  // by range and number of shards: results in each shard
  for (const auto& [set, directory] : ExpectedSets(args)) {
    const auto [counted, is_new] = counts.try_emplace({set.first, set.end, 0, set.shards}, set.shards);
    for (size_t i = 0; is_new && i < seeds.size(); ++i)
      counted->second[seeds[i] % set.shards] += seeds[i] >= set.first && seeds[i] < set.end;
    const uint64_t count = set.size() - counted->second[set.shard];
    if (count == 0) continue;
    ordered_json first = ordered_json::array();
    for (auto seed = set.From(0); seed.has_value() && first.size() < kMissingListedMax; seed = set.From(*seed + 1)) {
      if (!tally.Has(*seed)) first.push_back(std::to_string(*seed));
    }
    const std::string command = directory.empty() ? "" : ResumeCommand(args.files.front().header, set, directory);
    missing.push_back({{"shard", set.shard}, {"shards", set.shards}, {"count", count}, {"first", first}, {"command", command}});
  }
  return missing;
}

std::string FindFailureFile(const ReportArgs& args, uint64_t seed, const char* extension) {
  for (const ResultFile& file : args.files) {
    std::string path = FailurePath(file.directory, seed, extension);
    std::error_code error;
    if (!file.directory.empty() && file.header.seeds.Has(seed) && std::filesystem::exists(path, error)) return path;
  }
  return "";
}

ordered_json GroupsJson(const Tally& tally, const ReportArgs& args) {
  std::vector<ordered_json> groups;
  for (const auto& [key, group] : tally.groups()) {
    ordered_json& json =
        groups.emplace_back(ViolationJson(group.violation, group.seed, ReproOfSeed(args.files.front().header, group.seed)));
    json["cause"] = key.second;
    json["count"] = group.count;
    json["plan"] = FindFailureFile(args, group.seed, ".plan");
    json["page"] = FindFailureFile(args, group.seed, ".html");
    if (args.earlier != nullptr) json["new"] = !args.earlier->groups().contains(key);
  }
  std::stable_sort(groups.begin(), groups.end(),
                   [](const ordered_json& a, const ordered_json& b) { return a["count"] > b["count"]; });
  return groups;
}

// One shard of several cannot tell that a part has no effect with any seed.
ordered_json WithoutEffectJson(const Tally& tally, const ReportArgs& args) {
  const CampaignHeader& header = args.files.front().header;
  ordered_json parts = ordered_json::array();
  if (tally.without_effect().empty() || (header.seeds.shards > 1 && !args.other_shards)) return parts;
  const std::string repro = ReproOfSeed(header, tally.Seeds().front());
  for (const std::string& part : tally.without_effect()) parts.push_back({{"part", part}, {"repro", repro}});
  return parts;
}

void AddCoverageJson(const Tally& tally, const CampaignHeader& header, ordered_json& json) {
  const std::vector<uint64_t> seeds = tally.Seeds();
  ordered_json missing = ordered_json::array();
  ordered_json probes = ordered_json::array();
  std::vector<std::pair<std::string, std::string>> known;
  for (size_t i = 0; i < kProbesByPosition; ++i)
    known.emplace_back(ProbeName(static_cast<ProbeId>(i)), ProbeMeaning(static_cast<ProbeId>(i)));
  known.insert(known.end(), header.named_probes.begin(), header.named_probes.end());
  for (const auto& [name, meaning] : known) {
    const Tally::Reach reach = tally.ReachOf(name);
    probes.push_back({{"name", name}, {"meaning", meaning}, {"seeds", reach.seeds}});
    if (reach.seeds == 0) {
      missing.push_back(name);
      continue;
    }
    probes.back()["example"] = std::to_string(reach.example);
    probes.back()["reached_after"] = std::upper_bound(seeds.begin(), seeds.end(), reach.example) - seeds.begin();
  }
  ordered_json profiles = ordered_json::array();
  for (const auto& [name, profile] : tally.profiles()) {
    ordered_json struck = ordered_json::object();
    for (int kind = 1; kind <= v1::Fault::Kind_MAX; ++kind) {
      struck[v1::Fault::Kind_Name(static_cast<v1::Fault::Kind>(kind))] = profile.struck[static_cast<size_t>(kind)];
    }
    profiles.push_back({{"name", name}, {"seeds", profile.seeds}, {"faults", struck}});
  }
  json["probes_missing"] = missing;
  json["probes"] = probes;
  json["profiles"] = profiles;
}

std::string TextAt(const ordered_json& json, const char* key) { return Escaped(json.at(key).get<std::string>()); }

void PrintGroups(const ordered_json& groups) {
  for (const ordered_json& group : groups) {
    absl::PrintF("%s%d x %s: %s\n    shortest: seed %s at %s\n    %s\n", group.value("new", false) ? "new: " : "",
                 group["count"].get<uint64_t>(), TextAt(group, "checker"), TextAt(group, "cause"), TextAt(group, "seed_text"),
                 TimeText(group["at_ns"].get<Time>()), TextAt(group, "repro"));
    for (const char* file : {"plan", "page"}) {
      if (!TextAt(group, file).empty()) absl::PrintF("    %s: %s\n", file, TextAt(group, file));
    }
  }
}

void PrintSlow(const ordered_json& slow) {
  for (const ordered_json& wait : slow) {
    absl::PrintF("seed %s: slow at %s: %s\n    %s\n", TextAt(wait, "seed_text"), TimeText(wait["at_ns"].get<Time>()),
                 Escaped(sim::ReadableText(wait["message"])), TextAt(wait, "repro"));
  }
}

void PrintWithoutEffect(const ordered_json& parts) {
  for (size_t i = 0; i < std::min(parts.size(), kMissingListedMax); ++i) {
    absl::PrintF("no effect with any seed: %s\n", TextAt(parts[i], "part"));
  }
  if (parts.size() > kMissingListedMax) {
    absl::PrintF("no effect with any seed: %d more parts; see -o json\n", parts.size() - kMissingListedMax);
  }
  if (!parts.empty()) absl::PrintF("    to see why: %s\n", TextAt(parts[0], "repro"));
}

void PrintMissingMarks(const ordered_json& probes_missing) {
  std::vector<std::string> marks;
  for (const std::string name : probes_missing) {
    if (name.starts_with(kMarkPrefix)) marks.push_back(name.substr(kMarkPrefix.size()));
  }
  if (!marks.empty()) absl::PrintF("marks that no seed has reached: %s\n", Escaped(absl::StrJoin(marks, ", ")));
}

void PrintMissing(const ordered_json& missing) {
  for (size_t i = 0; i < std::min(missing.size(), kMissingListedMax); ++i) {
    const ordered_json& shard = missing[i];
    std::string first;
    for (const ordered_json& seed : shard["first"]) first += " " + seed.get<std::string>();
    absl::PrintF("missing: %d seeds:%s%s\n", shard["count"].get<uint64_t>(), first,
                 shard["count"] > shard["first"].size() ? " ..." : "");
    if (!TextAt(shard, "command").empty()) absl::PrintF("    %s\n", TextAt(shard, "command"));
  }
  if (missing.size() > kMissingListedMax)
    absl::PrintF("missing: seeds of %d more shards; see -o json\n", missing.size() - kMissingListedMax);
}

}  // namespace

std::string ProfileOfSeed(uint64_t seed) {
  const std::vector<std::string> names = sim::ProfileNames();
  return names[seed % names.size()];
}

std::string ReproOfSeed(const CampaignHeader& header, uint64_t seed) {
  const std::string profile = ProfileOfSeed(seed);
  const std::string each = absl::StrCat(" --profile ", kEachProfile);
  const std::string options = absl::StrReplaceAll(header.options, {{each, profile.empty() ? "" : " --profile " + profile}});
  return absl::StrCat(header.program, " replay ", seed, options, " --from-version ", header.version);
}

ordered_json ViolationJson(const sim::Violation& violation, uint64_t seed, const std::string& repro) {
  return {{"seed", seed},
          {"seed_text", std::to_string(seed)},
          {"checker", violation.checker},
          {"at", FormatDuration(violation.at)},
          {"at_ns", violation.at},
          {"message", violation.message},
          {"repro", repro}};
}

ordered_json ReportJson(const Tally& tally, const ReportArgs& args) {
  const CampaignHeader& header = args.files.front().header;
  ordered_json violations = ordered_json::array();
  for (const auto& [seed, violation] : tally.violations())
    violations.push_back(ViolationJson(violation, seed, ReproOfSeed(header, seed)));
  ordered_json inconclusive = ordered_json::array();
  for (const auto& [seed, note] : tally.inconclusive()) {
    inconclusive.push_back(
        {{"seed", seed}, {"seed_text", std::to_string(seed)}, {"note", note}, {"repro", ReproOfSeed(header, seed)}});
  }
  ordered_json slow = ordered_json::array();
  for (const auto& [seed, wait] : tally.slow()) slow.push_back(ViolationJson(wait, seed, ReproOfSeed(header, seed)));
  std::set<std::string> ranges;
  for (const ResultFile& file : args.files) ranges.insert(absl::StrCat(file.header.seeds.first, "..", file.header.seeds.end));
  const ordered_json missing = MissingJson(tally, args);
  const ordered_json without_effect = WithoutEffectJson(tally, args);
  const char* const if_complete = inconclusive.empty() && without_effect.empty() ? "ok" : "inconclusive";
  const char* const without_violation = missing.empty() ? if_complete : "incomplete";
  ordered_json json = {{"verdict", violations.empty() ? without_violation : "violation"},
                       {"seeds", ranges},
                       {"options", header.options.substr(header.options.starts_with(' ') ? 1 : 0)},
                       {"version", header.version},
                       {"build", header.build},
                       {"seeds_run", tally.size() - tally.left_out().size()},
                       {"seeds_left_out", LeftOutJson(tally.left_out())},
                       {"events", tally.totals().events},
                       {"simulated_seconds", tally.totals().simulated_seconds},
                       {"suite_hash", absl::StrCat(absl::Hex(tally.SuiteHash(), absl::kZeroPad16))},
                       {"violations", violations},
                       {"groups", GroupsJson(tally, args)},
                       {"inconclusive", inconclusive},
                       {"without_effect", without_effect},
                       {"slow", slow},
                       {"missing", missing},
                       {"dropped_lines", args.dropped_lines},
                       {"injected", InjectedText(tally)},
                       {"partly_judged", tally.totals().partly_judged},
                       {"undetectable_mistakes", tally.totals().undetectable_mistakes},
                       {"lossy_restores", tally.totals().lossy_restores}};
  tally.figures().AddTo(json);
  AddCoverageJson(tally, header, json);
  return json;
}

ordered_json LeftOutJson(const std::map<uint64_t, std::string>& left_out) {
  ordered_json seeds = ordered_json::array();
  for (const auto& [seed, why] : left_out) seeds.push_back({{"seed_text", std::to_string(seed)}, {"why", why}});
  return seeds;
}

std::string LeftOutText(const ordered_json& seeds) {
  std::string text = absl::StrCat("left out: ", CountWithNoun(seeds.size(), "seed"), " whose plan cannot take the knobs (",
                                  seeds[0]["why"].get<std::string>(), "):");
  for (size_t i = 0; i < std::min(seeds.size(), kMissingListedMax); ++i) text += " " + seeds[i]["seed_text"].get<std::string>();
  return seeds.size() > kMissingListedMax ? text + " ..." : text;
}

int ExitCodeOf(const ordered_json& report) {
  if (report["verdict"] == "ok") return 0;
  return report["verdict"] == "violation" ? 1 : 2;
}

void PrintFailure(std::FILE* out, const CampaignHeader& header, const SeedResult& result) {
  const auto print = [&](const std::string& what) {
    absl::FPrintF(out, "seed %d: %s\n    %s\n", result.seed, Escaped(what), ReproOfSeed(header, result.seed));
    std::fflush(out);
  };
  for (const sim::Violation& found : result.run.violations)
    print(found.checker + " at " + TimeText(found.at) + ": " + sim::ReadableText(found.message));
  if (result.run.verdict == sim::Verdict::kInconclusive) print("inconclusive: " + result.run.note);
}

void PrintReport(const ordered_json& report, bool with_groups, bool with_details) {
  const auto number = [&report](const char* key) { return report.at(key).get<uint64_t>(); };
  if (with_groups) {
    const std::string options = TextAt(report, "options");
    absl::PrintF("seeds %s%s\n", absl::StrJoin(report["seeds"].get<std::vector<std::string>>(), ", "),
                 options.empty() ? "" : " with " + options);
    PrintGroups(report["groups"]);
    for (const ordered_json& cut : report["inconclusive"]) {
      absl::PrintF("seed %s: inconclusive: %s\n    %s\n", TextAt(cut, "seed_text"), TextAt(cut, "note"), TextAt(cut, "repro"));
    }
  }
  PrintSlow(report["slow"]);
  PrintWithoutEffect(report["without_effect"]);
  PrintMissingMarks(report["probes_missing"]);
  PrintMissing(report["missing"]);
  if (!report["seeds_left_out"].empty()) absl::PrintF("%s\n", Escaped(LeftOutText(report["seeds_left_out"])));
  if (number("dropped_lines") > 0) absl::PrintF("%d torn or damaged lines were ignored\n", number("dropped_lines"));
  if (!with_details) {
    absl::PrintF("%s", ShortSummary(report));
    return;
  }
  absl::PrintF("%s: %s, %d events, %.0f simulated seconds", TextAt(report, "verdict"), CountWithNoun(number("seeds_run"), "seed"),
               number("events"), report["simulated_seconds"].get<double>());
  if (report.contains("wall_seconds")) {
    absl::PrintF(" in %.1f s (%.0f simulated seconds per second, %.0f events per second)", report["wall_seconds"].get<double>(),
                 report["simulated_to_wall"].get<double>(), report["events_per_second"].get<double>());
  }
  absl::PrintF("\ninjected: %s\n", TextAt(report, "injected"));
  if (number("partly_judged") > 0) {
    absl::PrintF("%d seeds were only partly judged: a damaged cell was not restored, or too many Adds had unknown outcomes\n",
                 number("partly_judged"));
  }
  absl::PrintF("%s", FiguresText(report));
  // The files of earlier releases count excuses only in this way.
  if (report["caveats"].empty() && number("undetectable_mistakes") + number("lossy_restores") > 0) {
    absl::PrintF("excused: %d mistakes that took effect before any evidence, %d restores that lost later writes\n",
                 number("undetectable_mistakes"), number("lossy_restores"));
  }
  const size_t probes = report["probes"].size();
  absl::PrintF("probes: %d of %d reached; suite hash %s\n", probes - report["probes_missing"].size(), probes,
               TextAt(report, "suite_hash"));
}

}  // namespace bramah::lab
