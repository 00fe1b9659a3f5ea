#include "bramah/internal/simulation/sim_common.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "bramah/internal/command_line/shell_word.h"
#include "bramah/internal/command_line/text.h"
#include "bramah/internal/version/version.h"
#include "net_real/base/input.h"
#include "sim/check/checker_ids.h"

namespace bramah::cli {
namespace {

constexpr size_t kPlanBytesMax = 256 << 20;  // a day of a large cell is a few MB
constexpr std::string_view kWrittenBy = "# written-by: bramah ";

bool IsSeed(const std::string& text) {
  return text.starts_with("0x") || text.starts_with("0X") || text.find_first_not_of("0123456789") == std::string::npos;
}

std::string IgnoreFlag(const SimArgs& args) {
  std::string flag;
  for (const std::string& id : args.ignored) flag += (flag.empty() ? " --ignore " : ",") + id;
  return flag;
}

std::string VersionFlag() { return std::string(" --from-version ") + Version(); }

// The version that the text of a plan file names; empty if it names none.
std::string VersionOfPlan(std::string_view text) {
  const size_t at = text.find(kWrittenBy);
  if (at == std::string_view::npos) return "";
  text.remove_prefix(at + kWrittenBy.size());
  return std::string(text.substr(0, text.find_first_of(" \t\r\n")));
}

// Also accepts the whole output of `bramah --version`. An empty version is unknown, not different.
bool IsOtherVersion(const std::string& version) {
  return !version.empty() && absl::StripPrefix(absl::StripAsciiWhitespace(version), "bramah ") != Version();
}

void WarnOfOtherVersion(const Context& context, const std::string& subject, const std::string& version) {
  if (!IsOtherVersion(version)) return;
  Warn(context, subject + " comes from version " + version + " and this is " + Version() + ", so the run may differ",
       "use that version to reproduce it exactly");
}

}  // namespace

void AddPlanFlags(CLI::App& verb, SimArgs& args) {
  verb.add_option("--replicas", args.replicas, "Number of replicas (default: 3 or 5, chosen by the seed)")
      ->check(CLI::Range(1, 15))
      ->type_name("N");
  verb.add_option("--clients", args.clients, "Number of clients (default: 1 to 20, chosen by the seed)")
      ->check(CLI::Range(1, 1000))
      ->type_name("N");
  verb.add_option("--reads", args.reads, "Serve reads by leader lease or by quorum (default: chosen by the seed)")
      ->check(CLI::IsMember({"lease", "quorum"}))
      ->type_name("lease|quorum");
  verb.add_option("--clocks", args.clocks, "Exceed the clock error bound in any profile; skip checks that rely on it")
      ->check(CLI::IsMember({"lie"}))
      ->type_name("lie");
  verb.add_option("--durability", args.durability, "Log sync mode (default: always, unless the profile sets it)")
      ->check(CLI::IsMember({"always", "everysec", "no"}))
      ->type_name("always|everysec|no");
  verb.add_flag("--held-to-always", args.options.held_to_always, "Check the guarantees of --durability always in any mode");
  AddDuration(verb, "--duration", &args.options.duration, "Simulated time until fault injection stops", /*may_be_zero=*/false,
              sim::kTimeMax);
  verb.add_option("--profile", args.options.profile, "Mix of faults and load; see below")->type_name("P");
  verb.footer("Profiles:\n" + sim::DescribeProfiles());
}

void AddIgnoreFlag(CLI::App& verb, SimArgs& args) {
  const auto set = [&args](const std::vector<std::string>& lists) {
    args.ignored = SplitList(absl::StrJoin(lists, ","), ',');
    for (const std::string& id : args.ignored) {
      if (!sim::IsChecker(id))
        throw CLI::ValidationError("--ignore", "no checker is called '" + id + "'; see 'bramah sim checkers'");
      if (!sim::MayBeIgnored(id)) throw CLI::ValidationError("--ignore", "no run goes on after " + id + "; ignore another");
    }
  };
  verb.add_option_function<std::vector<std::string>>("--ignore", set,
                                                     "Checkers to ignore, to see whether another detects the bug")
      ->type_name("CHECKER,...");
}

sim::PlanOptions OptionsOf(const SimArgs& args) {
  sim::PlanOptions options = args.options;
  if (args.replicas != 0) options.replicas = args.replicas;
  if (args.clients != 0) options.clients = args.clients;
  if (!args.reads.empty()) options.quorum_reads = args.reads == "quorum";
  options.clocks_lie = args.clocks == "lie";
  if (args.durability == "always") options.durability = v1::Knobs::ALWAYS;
  if (args.durability == "everysec") options.durability = v1::Knobs::EVERY_SECOND;
  if (args.durability == "no") options.durability = v1::Knobs::NO;
  return options;
}

std::optional<Failure> LoadPlan(const Context& context, const SimArgs& args, v1::Plan* plan) {
  if (IsSeed(args.subject)) {
    const std::optional<uint64_t> seed = ParseNumber(args.subject);
    if (!seed.has_value())
      return UsageFailure("'" + args.subject + "' is no 64-bit seed", "pass a decimal or 0x number, or a plan file");
    absl::StatusOr<v1::Plan> made = sim::MakePlan(*seed, OptionsOf(args));
    if (!made.ok()) return UsageFailure(std::string(made.status().message()), "see 'bramah sim plan --help'");
    *plan = *std::move(made);
    WarnOfOtherVersion(context, "seed " + args.subject, args.from_version);
    return std::nullopt;
  }
  std::string text;
  if (auto failure = net_real::ReadTextFile(args.subject, kPlanBytesMax, &text)) {
    if (failure->exit_code != net_real::kExitIo) return failure;
    constexpr std::string_view kBegin = "cannot read ";
    if (failure->cause.starts_with(kBegin))
      failure->cause.insert(kBegin.size(), "plan ");  // else a mistyped seed seems to be a file
    failure->remedy = "pass a seed or an existing plan file";
    return failure;
  }
  const std::string writer = VersionOfPlan(text);
  absl::StatusOr<v1::Plan> parsed = sim::ParsePlan(text);
  if (!parsed.ok()) {
    return Failure{net_real::kExitBadData, "bad_plan", args.subject + ": " + std::string(parsed.status().message()),
                   IsOtherVersion(writer) ? "repair the plan, or use version " + writer + ", which wrote it"
                                          : "repair the plan; 'bramah sim plan SEED' prints a good one"};
  }
  *plan = *std::move(parsed);
  WarnOfOtherVersion(context, args.subject, IsOtherVersion(writer) ? writer : args.from_version);
  return std::nullopt;
}

std::string PlanFileText(const v1::Plan& plan) {
  std::string text = sim::FormatPlan(plan);
  size_t header_end = 0;
  while (text[header_end] == '#') header_end = text.find('\n', header_end) + 1;
  return text.insert(header_end, std::string(kWrittenBy) + Version() + "\n");
}

const char* VerdictName(sim::Verdict verdict) {
  switch (verdict) {
    case sim::Verdict::kOk: return "ok";
    case sim::Verdict::kViolation: return "violation";
    case sim::Verdict::kInconclusive: return "inconclusive";
  }
  return "inconclusive";
}

std::string ReproLine(uint64_t seed, const SimArgs& args) {
  std::string line = args.program + " replay " + std::to_string(seed) + " --duration " + FormatDuration(args.options.duration);
  if (args.replicas != 0) line += " --replicas " + std::to_string(args.replicas);
  if (args.clients != 0) line += " --clients " + std::to_string(args.clients);
  if (!args.reads.empty()) line += " --reads " + args.reads;
  if (!args.clocks.empty()) line += " --clocks " + args.clocks;
  if (!args.durability.empty()) line += " --durability " + args.durability;
  if (args.options.held_to_always) line += " --held-to-always";
  if (!args.options.profile.empty()) line += " --profile " + Quoted(args.options.profile);
  return line + VersionFlag() + IgnoreFlag(args);
}

std::string ReproLine(const SimArgs& args) {
  if (IsSeed(args.subject)) return ReproLine(ParseNumber(args.subject).value_or(0), args);
  return ReplayLine(args.program, args.subject) + IgnoreFlag(args);
}

std::string ReplayLine(const std::string& program, const std::string& file) {
  const bool needs_folder = IsSeed(file) || file.starts_with("-");
  return program + " replay " + Quoted(needs_folder ? "./" + file : file) + VersionFlag();
}

nlohmann::ordered_json ViolationJson(const sim::Violation& violation, uint64_t seed, const std::string& repro) {
  return {{"seed", seed},
          {"seed_text", std::to_string(seed)},
          {"checker", violation.checker},
          {"at", FormatDuration(violation.at)},
          {"at_ns", violation.at},
          {"message", violation.message},
          {"repro", repro}};
}

double Seconds(Duration duration) { return static_cast<double>(duration) / 1e9; }
double Ratio(double a, double b) { return b > 0 ? a / b : 0; }

}  // namespace bramah::cli
