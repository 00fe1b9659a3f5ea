#include "lab/commands/sim_common.h"

#include <sched.h>

#include <cstdio>

#include "absl/algorithm/container.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "bramah/internal/version/version.h"
#include "lab/campaign/report.h"
#include "lab/commands/knobs.h"
#include "lab/commands/options/checker_lists.h"
#include "lab/commands/options/generator_options.h"
#include "ui/pages/page.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/option_types.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

std::string CheckerFlags(const SimArgs& args) {
  std::string flags = args.run.judge_beliefs ? " --judge-beliefs" : "";
  if (!args.run.refused_excuses.empty()) flags += " --no-excuse " + absl::StrJoin(args.run.refused_excuses, ",");
  if (args.run.ignored.empty()) return flags;
  return flags + " --ignore " + Quoted(absl::StrJoin(ContractCheckerFamilies(args.run.ignored), ","));
}

std::string VersionFlag() { return std::string(" --from-version ") + Version(); }

std::string ReplayLineWith(const SimArgs& args, const std::string& file, const std::string& flags) {
  const bool needs_folder = IsSeed(file) || file.starts_with("-");
  return args.program + " replay " + Quoted(needs_folder ? "./" + file : file) + flags + CheckerFlags(args) + VersionFlag();
}

}  // namespace

void AddPlanFlags(CLI::App& verb, SimArgs& args, const std::function<void()>& after_set) {
  const size_t others = OwnOptions(verb).size();
  verb.add_option("--replicas", args.options.replicas,
                  "Number of initial members; spares are added (default: 1 to 5, chosen by the seed)")
      ->check(CLI::Range(1, kGeneratedFoundersMax))
      ->type_name("N");
  verb.add_option("--clients", args.options.clients,
                  "Number of clients (default: chosen by the seed and the profile, mostly 1 to 20)")
      ->check(CLI::Range(1, kGeneratedClientsMax))
      ->type_name("N");
  verb.add_option("--reads", args.reads, "Serve reads by leader lease or by quorum (default: chosen by the seed)")
      ->check(CLI::IsMember({"lease", "quorum"}))
      ->type_name("lease|quorum");
  verb.add_option("--clocks", args.clocks, "Exceed the clock error bound; what relies on it is excused")
      ->check(CLI::IsMember({"lie"}))
      ->type_name("lie");
  verb.add_option("--durability", args.durability, "Log sync mode (default: chosen by the seed, mostly always)")
      ->check(CLI::IsMember({"always", "everysec", "no"}))
      ->type_name("always|everysec|no");
  verb.add_flag("--held-to-always", args.options.held_to_always, "Check the guarantees of --durability always in any mode");
  AddDuration(verb, "--duration", &args.options.duration,
              "Simulated time until faults stop (default: up to 1m, chosen by the seed)",
              /*may_be_zero=*/false, sim::kTimeMax)
      ->default_str("")
      ->each([&args](const std::string&) { args.options.exact_duration = true; });
  verb.add_option("--profile", args.options.profile, "Mix of faults and load; see below")->type_name("P");
  const std::vector<CLI::Option*> all = OwnOptions(verb);
  for (size_t i = others; i < all.size(); ++i) {
    all[i]->each([&args, name = all[i]->get_name()](const std::string&) { args.shaping.push_back(name); });
  }
  verb.add_option("--plan", args.plan_file, "Run this plan with the given seeds instead of generating plans")
      ->check([](const std::string& path) { return path.empty() ? "it is empty; name a plan file, or leave it out" : ""; })
      ->type_name("FILE");
  AddSetFlag(verb, args.overrides, after_set);
  std::string profiles = sim::DescribeProfiles() + "  " + kEachProfile + ": seeds cycle through the profiles above\n";
  if (!args.options.programs.empty()) profiles += "  library, dns, mirror: programs on the client library\n";
  if (args.options.service != 0) profiles = sim::DescribeServiceProfiles() + profiles;
  verb.footer("Profiles:\n" + profiles);
}

std::optional<Failure> PassSizesToGenerator(SimArgs& args) {
  if (!args.plan_file.empty() || !IsSeed(args.subject)) return std::nullopt;
  if (args.options.service != 0 && args.options.clients.value_or(args.options.service) != args.options.service) {
    return UsageFailure("the clients are the processes of the service",
                        "leave out --clients, or change SimulatedService::processes");
  }
  for (const char* const size : {"replicas", "clients", "duration"}) {
    const std::string flag = std::string("--") + size;
    const auto sets_size = [size](const sim::Override& change) { return change.field.name() == size; };
    if (absl::c_linear_search(args.shaping, flag) && absl::c_any_of(args.overrides, sets_size)) {
      return UsageFailure(flag + " is given beside --set or --vary of " + size, "leave out one");
    }
  }
  const absl::Status status = MoveSizesToOptions(args.overrides, args.options);
  if (status.ok()) return std::nullopt;
  return UsageFailure(std::string(status.message()), "choose such a value, or write a plan");
}

void AddCheckerFlags(CLI::App& verb, SimArgs& args) {
  const auto set = [&args](const std::vector<std::string>& lists) {
    const std::vector<std::string> words = absl::StrSplit(absl::StrJoin(lists, ","), ',', absl::SkipEmpty());
    const absl::StatusOr<std::vector<std::string>> ids = ExpandCheckerFamilies(words);
    if (!ids.ok()) throw CLI::ValidationError("--ignore", std::string(ids.status().message()));
    args.run.ignored = *ids;
  };
  verb.add_option_function<std::vector<std::string>>("--ignore", set,
                                                     "Checkers to ignore, to see what others find; 'raft.*' is a family")
      ->type_name("CHECKER,...");
  const auto refuse = [&args](const std::vector<std::string>& lists) {
    args.run.refused_excuses = absl::StrSplit(absl::StrJoin(lists, ","), ',', absl::SkipEmpty());
    for (const std::string& id : args.run.refused_excuses) {
      if (!sim::FindExcuse(id).has_value())
        throw CLI::ValidationError("--no-excuse", "unknown excuse '" + id + "'; see 'bramah sim list excuses'");
    }
  };
  verb.add_option_function<std::vector<std::string>>("--no-excuse", refuse, "Excuses never to grant, to see what they hide")
      ->type_name("EXCUSE,...");
  verb.add_flag("--judge-beliefs", args.run.judge_beliefs, "Check lock.two_believers even if clocks exceed their error bound");
}

void AddJobsFlag(CLI::App& verb, uint32_t& jobs) {
  cpu_set_t cpus;  // under a scheduler, fewer than the machine has
  jobs = sched_getaffinity(0, sizeof(cpus), &cpus) == 0 ? static_cast<uint32_t>(CPU_COUNT(&cpus)) : 1;
  verb.add_option("--jobs", jobs, "Number of worker processes (default: one per usable CPU)")
      ->check(CLI::Range(1, 1024))
      ->type_name("N");
}

void AddHangFlag(CLI::App& verb, SimArgs& args) {
  AddDuration(verb, "--hang-after", &args.hang_after, "Report a run as hung if one step takes this much wall-clock time");
}

CLI::App* AddSubjectVerb(CLI::App& sim, const std::string& name, const std::string& help, SimArgs& args) {
  CLI::App* verb = sim.add_subcommand(name, help);
  verb->add_option("subject", args.subject, "A seed (decimal or 0x) or a plan file")->required()->type_name("SEED|PLAN");
  AddPlanFlags(*verb, args, [&args] {
    if (auto failure = PassSizesToGenerator(args)) throw CLI::ValidationError(failure->cause + "; " + failure->remedy);
  });
  verb->add_option("--from-version", args.from_version, "Version that reported the run; warn if this program's differs")
      ->type_name("VERSION");
  return verb;
}

sim::PlanOptions OptionsOf(const SimArgs& args, uint64_t seed) {
  sim::PlanOptions options = args.options;
  CopyQuorumsToOptions(args.overrides, options);
  if (!args.reads.empty()) options.quorum_reads = args.reads == "quorum";
  options.clocks_lie = args.clocks == "lie";
  if (args.durability == "always") options.durability = v1::Knobs::ALWAYS;
  if (args.durability == "everysec") options.durability = v1::Knobs::EVERY_SECOND;
  if (args.durability == "no") options.durability = v1::Knobs::NO;
  if (options.profile == kEachProfile) options.profile = ProfileOfSeed(seed);
  return options;
}

bool IsSeed(const std::string& subject) {
  return subject.starts_with("0x") || subject.starts_with("0X") || subject.find_first_not_of("0123456789") == std::string::npos;
}

std::string SeedFlags(const SimArgs& args) {
  if (!args.plan_file.empty()) return " --plan " + Quoted(args.plan_file) + SetFlags(args.overrides) + CheckerFlags(args);
  const bool chosen = args.options.exact_duration || args.options.duration != sim::PlanOptions().duration;
  std::string flags = chosen ? " --duration " + FormatDuration(args.options.duration) : "";
  if (args.options.replicas.has_value()) flags += " --replicas " + std::to_string(*args.options.replicas);
  if (args.options.clients.has_value()) flags += " --clients " + std::to_string(*args.options.clients);
  if (!args.reads.empty()) flags += " --reads " + args.reads;
  if (!args.clocks.empty()) flags += " --clocks " + args.clocks;
  if (!args.durability.empty()) flags += " --durability " + args.durability;
  if (args.options.held_to_always) flags += " --held-to-always";
  if (!args.options.profile.empty()) flags += " --profile " + Quoted(args.options.profile);
  return flags + SetFlags(args.overrides) + CheckerFlags(args);
}

std::string ReproLine(const SimArgs& args) {
  if (args.page_commands.has_value()) return args.page_commands->repro;
  if (!IsSeed(args.subject)) return ReplayLineWith(args, args.subject, SetFlags(args.overrides));
  return ReproOfSeed({Version(), "", args.program, SeedFlags(args), {}}, ParseNumber(args.subject).value_or(0));
}

std::string ReplayLine(const SimArgs& args, const std::string& file) { return ReplayLineWith(args, file, ""); }

std::string RenderSimPage(nlohmann::ordered_json data) {
  data["planted_bug"] = PlantedBug();
  return RenderPage(data);
}

void PrintIndentedJson(const nlohmann::ordered_json& json) { std::printf("%s\n", JsonText(json, 2).c_str()); }

std::optional<Failure> WriteSimFile(const std::string& path, const std::string& text) {
  std::optional<Failure> failure = WriteWholeFile(path, text, kModeByUmask);
  if (failure.has_value()) failure->code = "io";
  return failure;
}

double Seconds(Duration duration) { return static_cast<double>(duration) / 1e9; }
double Ratio(double a, double b) { return b > 0 ? a / b : 0; }

}  // namespace bramah::lab
