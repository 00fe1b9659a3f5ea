// `sim compare`: shows the figures of several campaigns side by side. With --vary or plan files, it first runs a campaign for
// each variant. Otherwise it reads campaigns that exist. lab/compare computes the figures.
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_format.h"
#include "core/base/hash.h"
#include "lab/campaign/report.h"
#include "lab/commands/knobs.h"
#include "lab/commands/options/variant_names.h"
#include "lab/commands/options/variants.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/progress_line.h"
#include "lab/commands/verb_run.h"
#include "lab/commands/verbs.h"
#include "lab/compare/comparison.h"
#include "lab/compare/figure_options.h"
#include "lab/compare/table.h"
#include "ui/terminal/interrupt.h"
#include "ui/terminal/option_types.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

struct CompareArgs {
  RunArgs sweep;                    // The options of the campaigns that are run.
  std::string sweep_flag;           // The name of a given option that applies only to those. Empty if there is none.
  std::vector<std::string> vary;    // The texts of --vary.
  std::vector<std::string> inputs;  // The directories of the campaigns to compare, or the plan files.
  std::string csv;                  // The file of --csv: a path, "-" for standard output, or empty.
  std::string html;                 // The file of --html, in the same form.
  FigureOptions figures;
};

bool IsCampaignInput(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error);
}

bool IsPlanInput(const std::string& path) {
  std::error_code error;
  return path == "-" || (std::filesystem::exists(path, error) && !IsCampaignInput(path));
}

// Returns whether the user means to run campaigns, instead of reading them.
bool RunsCampaigns(const CompareArgs& args) {
  if (!args.vary.empty()) return true;
  if (!args.sweep_flag.empty()) return !absl::c_all_of(args.inputs, IsCampaignInput);
  return absl::c_any_of(args.inputs, IsPlanInput) && absl::c_none_of(args.inputs, IsCampaignInput);
}

// Checks the files of --html and --csv before any seed is run.
std::optional<Failure> CheckCompareOutputs(const CompareArgs& args) {
  for (const std::string& output : {args.html, args.csv}) {
    std::error_code error;
    const auto is_output = [&](const std::string& input) { return std::filesystem::equivalent(output, input, error); };
    const bool is_input = is_output(args.sweep.sim.plan_file) || absl::c_any_of(args.inputs, is_output);
    const bool is_plan = is_input && std::filesystem::is_regular_file(output, error);
    if (is_plan) return UsageFailure("writing " + output + " would overwrite the plan", "name another file");
    // With --out the folder may not exist yet, and the results survive a failed write.
    const std::string folder = std::filesystem::path(output).parent_path();
    if (args.sweep.out.empty() && !folder.empty() && !std::filesystem::is_directory(folder, error)) {
      return Failure{net_real::kExitIo, "io", "cannot write " + output + ": " + folder + " is no directory", "create it first"};
    }
  }
  const FigureOptions& figures = args.figures;
  if (args.html.empty() && figures.svg.empty() && (!figures.x.empty() || figures.log_x || figures.log_y)) {
    const std::string option = !figures.x.empty() ? "--x" : figures.log_x ? "--log-x" : "--log-y";
    return UsageFailure(option + " has no effect without a plot", "add --svg DIR or --html FILE");
  }
  if (!args.html.empty() && args.html == args.csv) return UsageFailure("--html and --csv name the same file", "name two files");
  return std::nullopt;
}

std::optional<Failure> CheckArgsForReading(const CompareArgs& args) {
  if (!args.sweep_flag.empty()) {
    return UsageFailure(args.sweep_flag + " applies only with --vary or plan files",
                        "leave it out; a campaign has its own options");
  }
  const auto file = absl::c_find_if(args.inputs, IsPlanInput);
  if (file == args.inputs.end()) return std::nullopt;
  return Failure{net_real::kExitIo, "io", "cannot read " + *file + " as a campaign: it is no directory",
                 "compare only directories of campaigns, or only plan files"};
}

std::optional<Failure> CheckArgsForRunning(const CompareArgs& args) {
  for (const std::string& input : args.inputs) {
    if (IsCampaignInput(input)) {
      return UsageFailure("the directory " + input + " is given beside --vary or a plan file",
                          "compare only directories of campaigns, or keep new ones with --out DIR");
    }
    if (input.empty()) return UsageFailure("the name of a plan file is empty", "name a file, or leave it out");
    if (!args.vary.empty() && !IsPlanInput(input)) {
      return UsageFailure("'" + input + "' is given beside --vary, and is no plan file",
                          "separate values by commas alone, and use --out DIR");
    }
    if (!args.sweep.sim.plan_file.empty()) return UsageFailure("--plan is given beside the plan " + input, "leave out --plan");
  }
  if (args.sweep.seeds.empty()) return UsageFailure("no seeds were specified", "pass --seeds A..B");
  if (!args.sweep.shard.empty() && args.sweep.out.empty()) {
    return UsageFailure("the results of a shard would be lost", "add --out DIR");
  }
  return std::nullopt;
}

std::optional<Failure> CheckCompareArgs(const CompareArgs& args) {
  if (auto failure = CheckCompareOutputs(args)) return failure;
  if (auto failure = CheckFigureOptions(args.figures)) return failure;
  if (args.vary.empty() && args.inputs.size() < 2) {
    return UsageFailure("there is nothing to compare",
                        "pass --vary NAME=A,B or two plan files with --seeds, the directories of two campaigns, or DIR/* of an "
                        "earlier --out");
  }
  return RunsCampaigns(args) ? CheckArgsForRunning(args) : CheckArgsForReading(args);
}

// Appends to `campaigns` the arguments of a campaign for each choice. Each has its own directory in `folder`.
std::optional<Failure> PlanCampaigns(const CompareArgs& args, const std::vector<VariantChoice>& choices,
                                     const std::string& folder, std::vector<RunArgs>& campaigns) {
  for (const VariantChoice& choice : choices) {
    RunArgs& campaign = campaigns.emplace_back(args.sweep);
    const std::vector<sim::Override> replaced = AddOverrides(choice.overrides, campaign.sim.overrides);
    if (!replaced.empty()) return UsageFailure(replaced.front().field.name() + " has both --set and --vary", "leave out one");
    if (!choice.plan_file.empty()) campaign.sim.plan_file = choice.plan_file;
    campaign.title = VariantName(choice.coordinates);
    campaign.out = folder + "/" + VariantDirectoryName(choice.coordinates);
    campaign.explains = !args.sweep.out.empty();  // Without --out, the pages of failures would be removed unread.
    campaign.failures_max = 0;                    // Every variant runs all seeds, however many of them fail.
  }
  return std::nullopt;
}

// Warns of the first two variants that turn a plan file into the same plan, as when one --vary overrides the other.
void WarnOfEqualVariants(const Context& context, const std::vector<RunArgs>& campaigns) {
  std::map<uint64_t, std::string> titles;  // By the hash of the plan.
  for (const RunArgs& campaign : campaigns) {
    std::optional<v1::Plan> plan = campaign.plan;
    if (!plan.has_value()) continue;
    sim::ApplyOverrides(campaign.sim.overrides, *plan).IgnoreError();  // CheckCampaign has accepted them.
    const std::string& first = titles.emplace(Hash64(plan->SerializeAsString()), campaign.title).first->second;
    if (first == campaign.title) continue;
    return Warn(context, first + " and " + campaign.title + " run the same plan", "check whether one value overrides another");
  }
}

// Gives the campaigns their plans, and checks them all. A plan file is read only once, because it may be a pipe.
std::optional<Failure> PrepareCampaigns(const Context& context, std::vector<RunArgs>& campaigns) {
  std::map<std::string, v1::Plan> plans;
  std::set<std::string> warned;
  for (RunArgs& campaign : campaigns) {
    const std::string& file = campaign.sim.plan_file;
    if (!file.empty() && !plans.contains(file)) {
      if (auto failure = LoadPlanFile(context, campaign.sim, file, plans[file])) return failure;
    }
    if (!file.empty()) campaign.plan = plans[file];
    if (auto failure = CheckCampaign(context, campaign, warned)) return failure;
  }
  WarnOfEqualVariants(context, campaigns);
  return std::nullopt;
}

// Runs `campaign`, and reads its results into `variant`.
std::optional<Failure> RunVariant(const Context& context, const CompareArgs& args, const RunArgs& campaign, Variant& variant) {
  if (auto failure = RunCampaign(context, campaign)) return failure;
  if (Interrupted() != 0) {
    return Failure{128 + Interrupted(), "interrupted", "the comparison was interrupted",
                   args.sweep.out.empty() ? "add --out DIR to be able to resume" : "run the same command to resume"};
  }
  const auto [first, end] = ParseSeedRange(campaign.seeds).value_or(std::pair<uint64_t, uint64_t>());
  return ReadVariant(campaign.out, variant, {first, end});
}

// Runs a campaign for each variant, and appends its results to `variants`. Without --out, the campaigns are written to a
// temporary directory, which is removed afterwards.
std::optional<Failure> RunVariants(const Context& context, const CompareArgs& args, std::vector<Variant>& variants) {
  std::vector<VariantChoice> choices;
  if (auto failure = ChooseVariants(context, args.vary, args.inputs, choices)) return failure;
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
  if (auto failure = PlanCampaigns(args, choices, folder, campaigns)) return failure;
  if (auto failure = PrepareCampaigns(context, campaigns)) return failure;
  CatchInterrupts();
  for (size_t i = 0; i < campaigns.size(); ++i) {
    Variant& variant = variants.emplace_back(Variant{campaigns[i].title});
    variant.coordinates = choices[i].coordinates;
    if (auto failure = RunVariant(context, args, campaigns[i], variant)) return failure;
  }
  return std::nullopt;
}

// Reads existing campaigns into `variants`.
std::optional<Failure> ReadVariants(const std::vector<std::string>& directories, std::vector<Variant>& variants) {
  variants = VariantsOfDirectories(directories);
  for (size_t i = 0; i < directories.size(); ++i) {
    if (auto failure = ReadVariant(directories[i], variants[i])) return failure;
  }
  return std::nullopt;
}

// Writes the files of --csv, --svg and --html, if they are wanted.
std::optional<Failure> WriteComparison(const CompareArgs& args, const Comparison& comparison,
                                       const nlohmann::ordered_json& report) {
  if (!args.csv.empty()) {
    if (auto failure = WriteSimFile(args.csv, comparison.Csv())) return failure;
  }
  if (auto failure = WritePlots(args.figures, report)) return failure;
  if (args.html.empty()) return std::nullopt;
  return WriteSimFile(args.html, RenderSimPage(ComparisonPageData(args.figures, report)));
}

int RunCompare(const Context& context, const CompareArgs& args) {
  if (auto failure = CheckCompareArgs(args)) return Report(context, *failure);
  std::vector<Variant> variants;
  const std::optional<Failure> no_variants =
      RunsCampaigns(args) ? RunVariants(context, args, variants) : ReadVariants(args.inputs, variants);
  if (no_variants.has_value()) return Report(context, *no_variants);
  NumberCoordinates(variants);
  const Comparison comparison(variants, args.figures);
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
      sim.add_subcommand("compare", "Compare outages, latencies and traffic across values of a field, plans or campaigns");
  const auto args = std::make_shared<CompareArgs>();
  args->sweep.sim = defaults;
  const size_t first_sweep_option = OwnOptions(*verb).size();
  AddSweepFlags(*verb, args->sweep);
  std::vector<CLI::Option*> of_sweep = OwnOptions(*verb);  // The options that apply only to campaigns that are run.
  of_sweep.erase(of_sweep.begin(), of_sweep.begin() + static_cast<ptrdiff_t>(first_sweep_option));
  verb->add_option("DIR", args->inputs, "Directories of 'sim run --out', or plan files to run; the first is the base")
      ->type_name("DIR");
  verb->add_option("--vary", args->vary, "Run the seeds with each value; the first is the base. A second --vary makes series")
      ->allow_extra_args(false)
      ->type_name("NAME=A,B");
  verb->add_option("--csv", args->csv, "Write a row for each seed and variant")->type_name("FILE");
  verb->add_option("--html", args->html, "Write a self-contained web page with plots")->type_name("FILE");
  AddFigureFlags(*verb, args->figures);
  verb->add_flag("--details", args->sweep.details, "Also print the messages and bytes of each kind");
  verb->callback([of_sweep, args, &context] {
    for (const CLI::Option* option : of_sweep) {
      if (option->count() > 0) args->sweep_flag = option->get_name();
    }
    context.run = [args, &context] { return RunCompare(context, *args); };
  });
}

}  // namespace bramah::lab
