// `sim compare`: shows the figures of several campaigns side by side. With --vary, it first runs a campaign for each value of the
// knob. Otherwise it reads campaigns that exist. bramah/internal/campaign/compare computes the figures.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_format.h"
#include "bramah/internal/campaign/compare/comparison.h"
#include "bramah/internal/campaign/compare/table.h"
#include "bramah/internal/campaign/report.h"
#include "bramah/internal/command_line/interrupt.h"
#include "bramah/internal/command_line/option_types.h"
#include "bramah/internal/command_line/text.h"
#include "bramah/internal/pages/page.h"
#include "bramah/internal/simulation/knobs.h"
#include "bramah/internal/simulation/plan_file.h"
#include "bramah/internal/simulation/progress_line.h"
#include "bramah/internal/simulation/verb_run.h"
#include "bramah/internal/simulation/verbs.h"

namespace bramah::cli {
namespace {

struct CompareArgs {
  RunArgs sweep;                         // The options of the campaigns of --vary.
  std::string sweep_flag;                // The name of a given option that applies only with --vary. Empty if there is none.
  std::string vary;                      // The text of --vary, or empty.
  std::vector<std::string> directories;  // The existing campaigns to compare.
  std::string csv;                       // The file of --csv: a path, "-" for standard output, or empty.
  std::string html;                      // The file of --html, in the same form.
};

// Checks the files of --html and --csv before any seed is run.
std::optional<Failure> CheckCompareOutputs(const CompareArgs& args) {
  for (const std::string& output : {args.html, args.csv}) {
    std::error_code error;
    const bool is_plan =
        std::filesystem::is_regular_file(output, error) && std::filesystem::equivalent(output, args.sweep.sim.plan_file, error);
    if (is_plan) return UsageFailure("writing " + output + " would overwrite the plan", "name another file");
    // With --out the folder may not exist yet, and the results survive a failed write.
    const std::string folder = std::filesystem::path(output).parent_path();
    if (args.sweep.out.empty() && !folder.empty() && !std::filesystem::is_directory(folder, error)) {
      return Failure{net_real::kExitIo, "io", "cannot write " + output + ": " + folder + " is no directory", "create it first"};
    }
  }
  if (!args.html.empty() && args.html == args.csv) return UsageFailure("--html and --csv name the same file", "name two files");
  return std::nullopt;
}

std::optional<Failure> CheckArgsWithoutVary(const CompareArgs& args) {
  if (args.directories.size() < 2) {
    return UsageFailure("there is nothing to compare",
                        "pass --vary NAME=A,B with --seeds, the directories of two campaigns, or DIR/* of an earlier --out");
  }
  if (!args.sweep_flag.empty()) {
    return UsageFailure(args.sweep_flag + " applies only with --vary", "leave it out; a campaign has its own options");
  }
  return std::nullopt;
}

std::optional<Failure> CheckArgsWithVary(const CompareArgs& args) {
  if (!args.directories.empty()) {
    return UsageFailure("'" + args.directories[0] + "' is given beside --vary",
                        "separate values by commas alone, and use --out DIR");
  }
  if (args.sweep.seeds.empty()) return UsageFailure("no seeds were specified", "pass --seeds A..B");
  if (!args.sweep.shard.empty() && args.sweep.out.empty()) {
    return UsageFailure("the results of a shard would be lost", "add --out DIR");
  }
  return std::nullopt;
}

std::optional<Failure> CheckCompareArgs(const CompareArgs& args) {
  if (auto failure = CheckCompareOutputs(args)) return failure;
  return args.vary.empty() ? CheckArgsWithoutVary(args) : CheckArgsWithVary(args);
}

// Appends to `campaigns` the arguments of a campaign for each value of --vary. Each has its own directory in `folder`.
std::optional<Failure> PlanCampaigns(const Context& context, const CompareArgs& args, const std::string& folder,
                                     std::vector<RunArgs>& campaigns) {
  const absl::StatusOr<std::vector<sim::Override>> values = ParseVariation(args.vary);
  if (!values.ok()) return UsageFailure("--vary: " + std::string(values.status().message()), "see 'sim compare --help'");
  for (const sim::Override& change : args.sweep.sim.overrides) {
    if (change.knob == values->front().knob) {
      return UsageFailure(change.knob.name() + " has both --set and --vary", "leave out one");
    }
  }
  RunArgs shared = args.sweep;
  if (!shared.sim.plan_file.empty()) {
    if (auto failure = LoadPlanFile(context, shared.sim, shared.sim.plan_file, shared.plan.emplace())) return failure;
  }
  for (const sim::Override& value : *values) {
    RunArgs& campaign = campaigns.emplace_back(shared);
    campaign.sim.overrides.push_back(value);
    campaign.title = OverrideText(value);
    campaign.out = folder + "/" + campaign.title;
    campaign.explains = !args.sweep.out.empty();  // Without --out, the pages of failures would be removed unread.
    campaign.failures_max = 0;                    // Every variant runs all seeds, however many of them fail.
  }
  return std::nullopt;
}

// Runs a campaign for each value of --vary, and appends its results to `variants`. Without --out, the campaigns are written to a
// temporary directory, which is removed afterwards.
std::optional<Failure> RunVariants(const Context& context, const CompareArgs& args, std::vector<Variant>& variants) {
  std::string folder = args.sweep.out;
  std::error_code error;
  if (folder.empty()) {
    folder = std::filesystem::temp_directory_path(error) / "bramah-compare-XXXXXX";
    const bool created = mkdtemp(folder.data()) != nullptr;
    if (!created) {
      return Failure{net_real::kExitIo, "io", "cannot create " + folder + ": " + std::strerror(errno), "pass --out DIR"};
    }
  }
  const absl::Cleanup remove_folder = [&] {
    if (args.sweep.out.empty()) std::filesystem::remove_all(folder, error);
  };
  std::vector<RunArgs> campaigns;
  if (auto failure = PlanCampaigns(context, args, folder, campaigns)) return failure;
  CatchInterrupts();
  for (const RunArgs& campaign : campaigns) {
    if (auto failure = CheckCampaign(context, campaign)) return failure;
  }
  for (const RunArgs& campaign : campaigns) {
    if (auto failure = RunCampaign(context, campaign)) return failure;
    if (Interrupted() != 0) {
      return Failure{128 + Interrupted(), "interrupted", "the comparison was interrupted",
                     args.sweep.out.empty() ? "add --out DIR to be able to resume" : "run the same command to resume"};
    }
    const auto [first, end] = ParseSeedRange(campaign.seeds).value_or(std::pair<uint64_t, uint64_t>());
    Variant& variant = variants.emplace_back(Variant{campaign.title});
    if (auto failure = ReadVariant(campaign.out, variant, {first, end})) return failure;
  }
  return std::nullopt;
}

// Reads existing campaigns into `variants`. A variant is named by the last part of its directory, or by the whole path if two
// would get the same name.
std::optional<Failure> ReadVariants(const std::vector<std::string>& directories, std::vector<Variant>& variants) {
  const auto last_part = [](const std::string& path) {
    return (std::filesystem::path(path) / "").parent_path().filename().string();
  };
  for (const std::string& directory : directories) {
    const auto is_alike = [&](const std::string& other) { return last_part(other) == last_part(directory); };
    const bool is_ambiguous = std::count_if(directories.begin(), directories.end(), is_alike) > 1;
    Variant& variant = variants.emplace_back(Variant{is_ambiguous ? directory : last_part(directory)});
    if (auto failure = ReadVariant(directory, variant)) return failure;
  }
  return std::nullopt;
}

// Writes the files of --csv and --html, if they are wanted.
std::optional<Failure> WriteComparison(const CompareArgs& args, const Comparison& comparison, nlohmann::ordered_json report) {
  if (!args.csv.empty()) {
    if (auto failure = WriteSimFile(args.csv, comparison.Csv())) return failure;
  }
  if (args.html.empty()) return std::nullopt;
  report["page"] = "compare";
  return WriteSimFile(args.html, RenderPage(report));
}

int RunCompare(const Context& context, const CompareArgs& args) {
  if (auto failure = CheckCompareArgs(args)) return Report(context, *failure);
  std::vector<Variant> variants;
  const std::optional<Failure> no_variants =
      args.vary.empty() ? ReadVariants(args.directories, variants) : RunVariants(context, args, variants);
  if (no_variants.has_value()) return Report(context, *no_variants);
  const Comparison comparison(variants);
  if (comparison.pairs().empty()) {
    return Report(context, {net_real::kExitBadData, "no_shared_seeds", "no seed has a result in every variant",
                            "run all of them with the same --seeds; 'sim report DIR' shows what each has"});
  }
  ProgressLine line;
  const nlohmann::ordered_json report =
      comparison.Json([&line](double share) { line.Show(absl::StrFormat("resampling: %.0f %%", 100 * share)); });
  line.Clear();
  // A file on standard output replaces the table.
  const bool prints = args.csv != "-" && args.html != "-";
  if (prints && context.json) PrintIndentedJson(report);
  if (prints && !context.json) absl::PrintF("%s", ComparisonText(report, args.sweep.details));
  if (auto failure = WriteComparison(args, comparison, report)) return Report(context, *failure);
  if (prints && !context.json && !args.html.empty()) absl::PrintF("page: %s\n", Escaped(args.html));
  return ExitCodeOf(report);
}

}  // namespace

void AddSimCompareVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  CLI::App* verb =
      sim.add_subcommand("compare", "Compare outages, latencies and traffic across values of a knob, or across campaigns");
  const auto args = std::make_shared<CompareArgs>();
  args->sweep.sim = defaults;
  const size_t first_sweep_option = OwnOptions(*verb).size();
  AddSweepFlags(*verb, args->sweep);
  std::vector<CLI::Option*> of_sweep = OwnOptions(*verb);  // The options that apply only with --vary.
  of_sweep.erase(of_sweep.begin(), of_sweep.begin() + static_cast<ptrdiff_t>(first_sweep_option));
  verb->add_option("DIR", args->directories, "Directories of 'sim run --out'; the first is the base")->type_name("DIR");
  verb->add_option("--vary", args->vary, "Run the seeds with each of these values; the first is the base")->type_name("NAME=A,B");
  verb->add_option("--csv", args->csv, "Write a row for each seed and variant")->type_name("FILE");
  verb->add_option("--html", args->html, "Write a self-contained web page with plots")->type_name("FILE");
  verb->add_flag("--details", args->sweep.details, "Also print the messages and bytes of each kind");
  verb->callback([of_sweep, args, &context] {
    for (const CLI::Option* option : of_sweep) {
      if (option->count() > 0) args->sweep_flag = option->get_name();
    }
    context.run = [args, &context] { return RunCompare(context, *args); };
  });
}

}  // namespace bramah::cli
