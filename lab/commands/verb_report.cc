// sim report: what the shards of a campaign add up to.
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/time_text.h"
#include "lab/campaign/kill_matrix.h"
#include "lab/campaign/report.h"
#include "lab/commands/progress_line.h"
#include "lab/commands/verbs.h"
#include "sim/record/recording_json.h"
#include "sim/trace/event_text.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

struct SimReportArgs {
  std::vector<std::string> directories;
  std::string against;
  std::string html;
};

std::optional<Failure> MergeCampaign(const std::vector<std::string>& directories, ReportArgs& merged, Tally& tally) {
  for (const std::string& directory : directories) {
    const size_t before = merged.files.size();
    if (auto failure = ListResultFiles(directory, merged.files)) return failure;
    if (merged.files.size() > before) continue;
    return Failure{net_real::kExitBadData, "no_results", Escaped(directory) + " has no results",
                   "name a directory of 'sim run --out'"};
  }
  if (auto failure = CheckSameCampaign(merged.files.front(), merged.files)) return failure;
  ProgressLine progress;
  for (const ResultFile& file : merged.files) {
    if (auto failure = ReadResults(file, file.header.seeds, tally, merged.dropped_lines)) return failure;
    progress.Show(absl::StrCat(tally.size(), " seeds read"));
  }
  return std::nullopt;
}

std::optional<Failure> ReportCampaign(const SimReportArgs& args, nlohmann::ordered_json& report) {
  Tally tally;
  Tally earlier;
  ReportArgs merged{.other_shards = true};
  if (auto failure = MergeCampaign(args.directories, merged, tally)) return failure;
  if (!args.against.empty()) {
    ReportArgs unused;
    if (auto failure = MergeCampaign({args.against}, unused, earlier)) return failure;
    merged.earlier = &earlier;
  }
  report = ReportJson(tally, merged);
  return std::nullopt;
}

// The page links to the files of failures by relative paths, so that a directory can be moved with it.
std::string RenderReport(nlohmann::ordered_json report, const char* page, const std::string& path) {
  constexpr size_t kListedMax = 200;
  report["page"] = page;
  uint64_t failed = 0;
  for (const nlohmann::ordered_json& group : report.value("groups", nlohmann::ordered_json::array())) {
    failed += group["count"].get<uint64_t>();
  }
  report["failed_count"] = failed;
  report.erase("violations");
  for (const char* key : {"groups", "inconclusive", "slow", "without_effect", "missing"}) {
    if (!report.contains(key)) continue;
    nlohmann::ordered_json list = report[key];
    report[absl::StrCat(key, "_count")] = list.size();
    if (list.size() > kListedMax) list.erase(list.begin() + kListedMax, list.end());
    report[key] = list;
  }
  if (!report.contains("groups")) return RenderSimPage(report);
  // Drawn plans often take down a majority on purpose, so only a written plan makes a long outage a finding.
  const bool of_plan = report["options"].get<std::string>().starts_with("--plan");
  report["long_outage"] = of_plan ? sim::LongOutageText(report["longest_outage_ns"]) : "";
  std::error_code error;
  const std::filesystem::path folder = std::filesystem::absolute(path, error).parent_path();
  for (nlohmann::ordered_json& group : report["groups"]) {
    group["message"] = sim::ReadableText(group["message"]);
    group["at"] = TimeText(group["at_ns"]);
    for (const char* key : {"plan", "page"}) {
      const std::string file = group[key];
      if (!file.empty()) group[key] = std::filesystem::relative(file, folder, error).string();
    }
  }
  return RenderSimPage(report);
}

int RunSimReport(const Context& context, const SimReportArgs& args) {
  const bool of_mutants = HasKillMatrix(args.directories.front());
  if (of_mutants && (args.directories.size() > 1 || !args.against.empty())) {
    return Report(context, UsageFailure("results of mutants cannot be merged or compared", "pass only their directory"));
  }
  nlohmann::ordered_json report;
  if (auto failure = of_mutants ? ReadKillMatrix(args.directories.front(), report) : ReportCampaign(args, report)) {
    return Report(context, *failure);
  }
  if (!args.html.empty()) {
    if (auto failure = WriteSimFile(args.html, RenderReport(report, of_mutants ? "mutants" : "campaign", args.html))) {
      return Report(context, *failure);
    }
  }
  if (context.json) {
    PrintIndentedJson(report);
  } else {
    if (of_mutants) {
      PrintKillMatrix(report);
    } else {
      PrintReport(report, /*with_groups=*/true, /*with_details=*/true);
    }
    if (!args.html.empty()) absl::PrintF("page: %s\n", Escaped(args.html));
  }
  return ExitCodeOf(report);
}

}  // namespace

void AddSimReportVerb(CLI::App& sim, Context& context) {
  CLI::App* verb = sim.add_subcommand("report", "Merge the results of a campaign: failures, missing seeds and coverage");
  auto args = std::make_shared<SimReportArgs>();
  verb->add_option("DIR", args->directories, "Directories of 'sim run --out'")->required()->type_name("DIR");
  verb->add_option("--against", args->against, "Mark the groups of failures that this earlier campaign lacks")->type_name("DIR");
  verb->add_option("--html", args->html, "Also write the report as a self-contained web page")->type_name("FILE");
  verb->footer("Exit 0: complete and clean; 1: a violation; 2: incomplete or inconclusive.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunSimReport(context, *args); }; });
}

}  // namespace bramah::lab
