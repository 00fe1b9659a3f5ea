#include "lab/commands/explore/verb_explore.h"

#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cstdio>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/internal/version/version.h"
#include "lab/commands/explore/steps.h"
#include "lab/commands/knobs.h"
#include "lab/commands/progress_line.h"
#include "lab/commands/sim_common.h"
#include "net_real/base/clock.h"
#include "sim/explore/search.h"
#include "ui/terminal/interrupt.h"
#include "ui/terminal/output_file.h"

namespace bramah::lab {
namespace {

namespace explore = sim::explore;
using Json = nlohmann::ordered_json;

// Zero, or nothing: the scenario's bound, or no limit.
struct ExploreArgs {
  std::string scenario = "election";
  std::string disk;
  uint32_t terms = 0;
  uint32_t entries = 0;
  uint32_t messages = 0;
  std::optional<bool> duplicates;
  uint32_t depth = 0;
  uint32_t memory_mib = 2'048;
  Duration wall = 0;
  std::optional<std::string> steps;
  std::string html;
  std::vector<sim::Override> overrides;
};

explore::Bounds ChosenBounds(const ExploreArgs& args) {
  const auto place = [](const auto& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) - names.begin();
  };
  explore::Bounds bounds = BoundsOf(static_cast<explore::Scenario>(place(explore::kScenarioNames, args.scenario)));
  if (!args.disk.empty()) bounds.disk = static_cast<explore::DiskMode>(place(explore::kDiskModeNames, args.disk));
  if (args.terms != 0) bounds.terms = args.terms;
  if (args.entries != 0) bounds.entries = args.entries;
  if (args.messages != 0) bounds.messages = args.messages;
  bounds.duplicates = args.duplicates.value_or(bounds.duplicates);
  for (const sim::Override& change : args.overrides) bounds.pre_vote = change.value == 0;
  return bounds;
}

std::string BoundsText(const explore::Bounds& bounds) {
  return absl::StrCat(NameOf(bounds.scenario), " with ", bounds.replicas(), " replicas, --disk ", NameOf(bounds.disk),
                      " --terms ", bounds.terms, " --entries ", bounds.entries, " --messages ", bounds.messages,
                      bounds.duplicates ? " --duplicates" : " --no-duplicates", SetFlagOf(bounds));
}

// Not the peak of getrusage, which a process inherits from its parent.
int64_t ResidentMib() {
  int64_t size = 0;
  int64_t resident = 0;
  std::ifstream("/proc/self/statm") >> size >> resident;
  return resident * sysconf(_SC_PAGESIZE) >> 20;
}

// Sets `limit` to what has stopped the search.
explore::SearchResult SearchWithProgress(const explore::Bounds& bounds, const ExploreArgs& args, std::string& limit) {
  ProgressLine line;
  const auto proceed = [&, began = net_real::Now()](const explore::SearchProgress& now) {
    const int64_t resident = ResidentMib();
    line.Show(absl::StrCat("depth ", now.depth, ": ", now.states, " states, ", now.unexpanded, " to expand, ", resident, " MiB"));
    if (args.depth != 0 && now.depth >= args.depth) limit = "--depth";
    if (args.wall != 0 && net_real::Now() - began >= args.wall) limit = "--wall";
    if (resident >= args.memory_mib) limit = "--memory";
    if (Interrupted() != 0) limit = "a signal";
    return limit.empty();
  };
  explore::SearchResult result = Search(bounds, {.proceed = proceed});
  if (result.end == explore::SearchResult::kOutOfMemory) limit = "a lack of memory";
  if (result.end == explore::SearchResult::kUnconfirmed) limit = "a violation that does not replay (please report this)";
  return result;
}

// Empty if the search has reached what its scenario is about.
std::string MissedText(explore::Scenario scenario, uint32_t reached) {
  constexpr uint32_t kNeeded[] = {1U << explore::kCommitted, 1U << explore::kInstalled,
                                  1U << explore::kTransferred | 1U << explore::kElected, 1U << explore::kReplaced};
  const uint32_t missed = kNeeded[static_cast<size_t>(scenario)] & ~reached;
  if (missed != 0) return "; but no " + std::string(explore::kMilestoneNames[std::countr_zero(missed)]) + ", so search further";
  return (reached & 1U << explore::kElected) != 0 ? "" : "; no election took place, and a higher --terms allows one";
}

void DescribeSearch(const explore::Bounds& bounds, const ExploreArgs& args, Json& report) {
  std::string limit;
  const explore::SearchResult result = SearchWithProgress(bounds, args, limit);
  std::vector<std::string> reached;
  for (size_t i = 0; i < explore::kMilestoneNames.size(); ++i) {
    if ((result.milestones >> i & 1) != 0) reached.emplace_back(explore::kMilestoneNames[i]);
  }
  const std::string stop = limit.empty() ? "" : absl::StrCat("stopped by ", limit, " with ", result.unexpanded, " to expand of ");
  report.update({{"verdict", result.end == explore::SearchResult::kComplete ? "complete" : "incomplete"},
                 {"summary", absl::StrCat(stop, result.states, " states, no violation up to depth ", result.depth,
                                          "; reached: ", reached.empty() ? "nothing" : absl::StrJoin(reached, ", "),
                                          MissedText(bounds.scenario, result.milestones))},
                 {"bounds", BoundsText(bounds)},
                 {"states", result.states},
                 {"unexpanded", result.unexpanded},
                 {"transitions", result.transitions},
                 {"real_steps", result.real_steps},
                 {"depth", result.depth},
                 {"reached", reached}});
  if (result.end == explore::SearchResult::kViolation) DescribeSteps(bounds, result.counterexample, report);
}

std::optional<Failure> WriteExplorePage(OutputFile& file, Json report) {
  report["page"] = "explore";
  if (auto failure = file.Write(RenderSimPage(report))) return failure;
  return file.Finish();
}

void PrintExploreReport(const Json& report) {
  if (report.contains("steps")) PrintSteps(report);
  std::printf("%s: %s\n", report.value("verdict", "").c_str(), report.value("summary", "").c_str());
  if (report["verdict"] == "violation") std::printf("    %s\n", report.value("repro", "").c_str());
}

int RunExplore(const Context& context, const ExploreArgs& args) {
  for (const sim::Override& change : args.overrides) {
    if (change.field.leaf()->name() == "no_pre_vote") continue;
    return Report(context, UsageFailure("the search does not model " + change.field.name() + ": it has no time, and fixed sizes",
                                        "set only pre_vote, or use 'sim run'"));
  }
  CatchInterrupts();
  OutputFile page;
  if (auto failure = args.html.empty() ? std::nullopt : page.OpenToReplace(args.html, kModeByUmask))
    return Report(context, *failure);
  const explore::Bounds bounds = ChosenBounds(args);
  Json report = {{"verdict", "replayed"}, {"summary", "these steps break no invariant"}, {"violation", nullptr}};
  if (args.steps.has_value()) {
    std::vector<explore::Step> steps;
    if (auto failure = ParseSteps(bounds, *args.steps, steps)) return Report(context, *failure);
    DescribeSteps(bounds, steps, report);
  } else {
    if (!context.json) std::printf("bounds: %s\n", BoundsText(bounds).c_str());
    std::fflush(stdout);
    DescribeSearch(bounds, args, report);
  }
  if (const Json violation = report["violation"]; !violation.is_null()) {
    report["verdict"] = "violation";
    report["summary"] =
        absl::StrCat(violation.value("checker", ""), " at step ", report["steps"].size(), ": ", violation.value("message", ""));
  }
  report["version"] = Version();
  if (context.json) {
    PrintIndentedJson(report);
  } else {
    PrintExploreReport(report);
  }
  if (auto failure = args.html.empty() ? std::nullopt : WriteExplorePage(page, report)) return Report(context, *failure);
  if (report["verdict"] == "incomplete") return Interrupted() != 0 ? 128 + Interrupted() : 2;
  return report["verdict"] == "violation" ? 1 : 0;
}

}  // namespace

void AddSimExploreVerb(CLI::App& sim, Context& context) {
  const auto args = std::make_shared<ExploreArgs>();
  CLI::App& verb = *sim.add_subcommand("explore", "Check every state of Raft and its storage within small bounds");
  const auto among = [](const auto& names) { return CLI::IsMember(std::vector<std::string>(names.begin(), names.end())); };
  verb.add_option("scenario", args->scenario, "What may happen; each scenario has its own default bounds")
      ->check(among(explore::kScenarioNames))
      ->type_name("SCENARIO")
      ->capture_default_str();
  verb.add_option("--disk", args->disk, "When writes are durable: at once, in a later step, or never")
      ->check(among(explore::kDiskModeNames))
      ->type_name("MODE");
  const auto number = [&verb](const char* name, uint32_t& value, uint32_t least, uint32_t most, const char* help) {
    return verb.add_option(name, value, help)->check(CLI::Range(least, most))->type_name("N");
  };
  const auto set_duplicates = [args](int64_t count) { args->duplicates = count > 0; };
  const std::vector<CLI::Option*> of_search = {
      number("--terms", args->terms, 1, explore::kTermsMax, "Highest term"),
      number("--entries", args->entries, 2, explore::kEntriesMax, "Maximum length of a log"),
      number("--messages", args->messages, 1, explore::kMessagesMax, "Maximum number of messages in flight"),
      verb.add_flag_function("--duplicates,!--no-duplicates", set_duplicates, "Whether a message may arrive more than once"),
      number("--depth", args->depth, 1, 1'000, "Stop after all executions of so many steps"),
      number("--memory", args->memory_mib, 1, 1 << 24, "Stop at so many MiB of resident memory")->capture_default_str(),
      AddDuration(verb, "--wall", &args->wall, "Stop after this much real time")->default_str("")};
  const auto set_steps = [args](const std::string& text) { args->steps = text; };
  CLI::Option* const steps = verb.add_option_function<std::string>("--steps", set_steps, "Replay these steps; do not search");
  steps->type_name("STEP,...");
  for (CLI::Option* const option : of_search) steps->excludes(option);
  AddSetFlag(verb, args->overrides);
  verb.get_option("--set")->description("Change a knob; the search models only pre_vote");
  verb.add_option("--html", args->html, "Write the result as an HTML report")->type_name("FILE");
  verb.callback([args, &context] { context.run = [args, &context] { return RunExplore(context, *args); }; });
}

}  // namespace bramah::lab
