#include "lab/commands/plan_file.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "bramah/internal/version/version.h"
#include "core/base/edit_distance.h"
#include "lab/commands/knobs.h"
#include "lab/commands/plan_warnings.h"
#include "net_real/base/input.h"
#include "sim/check/checker_ids.h"
#include "sim/plan/idle_fields.h"
#include "sim/plan/marks.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

constexpr std::string_view kWrittenBy = "# written-by: bramah ";
constexpr std::string_view kNanoseconds = "_ns";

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

bool IsDurationField(const std::string& name) {
  const google::protobuf::FileDescriptor* const file = v1::Plan::descriptor()->file();
  for (int i = 0; i < file->message_type_count(); ++i) {
    if (file->message_type(i)->FindFieldByName(name) != nullptr) return name.ends_with(kNanoseconds);
  }
  return false;
}

// The length of the comment, string, word or single character with which `text` begins. Bytes beyond ASCII belong to words.
size_t TokenLength(std::string_view text) {
  if (text[0] == '#') return std::min(text.find('\n'), text.size());
  size_t end = 1;
  if (text[0] == '"' || text[0] == '\'') {
    while (end < text.size() && text[end] != text[0] && text[end] != '\n') end += text[end] == '\\' ? 2 : 1;
    return std::min(end + 1, text.size());
  }
  const auto in_word = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '_' || c == '.' || c >= 0x80; };
  while (in_word(text[0]) && end < text.size() && in_word(text[end])) ++end;
  return end;
}

// If `text` begins with ": 5s", consumes that and returns the duration. Lines keep their numbers, since no line feed is consumed.
absl::StatusOr<std::optional<Duration>> TakeDuration(std::string_view& text, bool may_be_number) {
  const size_t colon = text.find_first_not_of(" \t");
  const size_t begin = colon == text.npos || text[colon] != ':' ? text.npos : text.find_first_not_of(" \t", colon + 1);
  if (begin == text.npos) return std::nullopt;
  const std::string_view token = text.substr(begin, TokenLength(text.substr(begin)));
  const bool quoted = token.size() > 1 && (token[0] == '"' || token[0] == '\'') && token.back() == token[0];
  const std::string_view value = quoted ? token.substr(1, token.size() - 2) : token;
  if (token == "true" || token == "false") return std::nullopt;  // Trigger.step, not Cpu.step_ns
  if (!quoted && may_be_number && (!absl::ascii_isdigit(value[0]) || ParseNumber(value).has_value())) return std::nullopt;
  const std::string problem = ProblemOfDuration(value, sim::kTimeMax, /*may_be_zero=*/true);
  if (!problem.empty()) return absl::InvalidArgumentError(problem);
  text.remove_prefix(begin + token.size());
  return ParseDuration(value).value_or(0);
}

absl::StatusOr<std::string> WithNanoseconds(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const std::string token(text.substr(0, TokenLength(text)));
    text.remove_prefix(token.size());
    const bool is_amount = token == "amount";  // a time for some faults
    const bool is_full_name = token.ends_with(kNanoseconds) || is_amount;
    const std::string field = is_full_name ? token : token + std::string(kNanoseconds);
    const bool is_duration = is_amount || (absl::ascii_islower(token[0]) && IsDurationField(field));
    const absl::StatusOr<std::optional<Duration>> duration = is_duration ? TakeDuration(text, is_full_name) : std::nullopt;
    if (!duration.ok()) {
      const std::string line = std::to_string(std::count(plain.begin(), plain.end(), '\n') + 1);
      return absl::InvalidArgumentError("line " + line + ": " + token + ": " + std::string(duration.status().message()));
    }
    plain += duration->has_value() ? field + ": " + std::to_string(**duration) : token;
  }
  return plain;
}

// The settings whose default in the simulator is not that of `bramah server`.
void AddServerDefaults(v1::Knobs& knobs) {
  if (knobs.election_min_ns() == 0) knobs.set_election_min_ns(300 * kMillisecond);
  if (knobs.heartbeat_ns() == 0) knobs.set_heartbeat_ns(std::min<Duration>(50 * kMillisecond, knobs.election_min_ns() / 3));
  if (knobs.keepalive_margin_ns() == 0 && knobs.lease_ns() > 12 * kSecond) knobs.set_keepalive_margin_ns(5 * kSecond);
  if (knobs.founding_wait_ns() == 0) knobs.set_founding_wait_ns(kSecond);
  if (knobs.segment_bytes() == 0) knobs.set_segment_bytes(8 << 20);
  if (knobs.client_cache()) knobs.set_cache_leases(true);
}

void AddWrittenDefaults(v1::Plan& plan) {
  plan.set_version(1);
  plan.set_full_strength(true);
  plan.set_service_steps(true);
  plan.set_shuffled_backlogs(true);
  AddServerDefaults(*plan.mutable_knobs());
  if (plan.disk().lost_ppm() == 0 && plan.disk().torn_ppm() == 0) {
    plan.mutable_disk()->set_lost_ppm(500'000);
    plan.mutable_disk()->set_torn_ppm(100'000);
  }
  for (v1::Workload& workload : *plan.mutable_workload()) {
    if (workload.clients() == 0) workload.set_clients(plan.clients());
    if (workload.prefix().empty() && workload.kind() != v1::Operation::LIST) workload.set_prefix("f");
    // A service may open its session only when it is first asked.
    if (workload.kind() != v1::Operation::ASK) workload.set_after_first_session(true);
  }
  if (!plan.network().has_reorder()) plan.mutable_network()->set_reorder(false);
  if (plan.network().delay_max_ns() == 0 && plan.network().delay_min_ns() == 0) {
    plan.mutable_network()->set_delay_min_ns(100 * kMicrosecond);
    plan.mutable_network()->set_delay_max_ns(kMillisecond);
  }
  if (plan.disk().sync_max_ns() == 0 && plan.disk().sync_min_ns() == 0) {
    plan.mutable_disk()->set_sync_min_ns(100 * kMicrosecond);
    plan.mutable_disk()->set_sync_max_ns(kMillisecond);
  }
}

absl::Status CompleteWrittenPlan(v1::Plan& plan) {
  if (plan.version() == 0) {
    AddWrittenDefaults(plan);
    const std::vector<sim::IdleField> idle = sim::IdleFieldsOf(plan);
    if (!idle.empty()) return idle.front().Refusal();
  }
  for (int i = 0; i < plan.expect_size(); ++i) {
    const std::string& checker = plan.expect(i).violation();
    if (checker.empty() || sim::IsChecker(checker)) continue;
    std::vector<std::string> known;
    for (const sim::CheckerInfo& info : sim::kCheckers) known.emplace_back(info.id);
    return absl::InvalidArgumentError("expect[" + std::to_string(i) + "].violation: unknown checker \"" + checker +
                                      "\"; the nearest is \"" + NearestName(checker, known) + "\"");
  }
  return absl::OkStatus();
}

// Checks that the plan in `path` fits the service of this program, or its lack of one.
std::optional<Failure> CheckAgainstService(const Context& context, const SimArgs& args, const std::string& path,
                                           const v1::Plan& plan) {
  const absl::Status marks = sim::CheckMarks(plan, args.run.marks);
  if (args.run.application == nullptr && (plan.needs_service() || !marks.ok())) {
    return Failure{net_real::kExitBadData, "bad_plan", path + " needs a user's service", "run it with that service's simulation"};
  }
  if (!marks.ok()) {
    return Failure{net_real::kExitBadData, "bad_plan", path + ": " + std::string(marks.message()),
                   "use a mark of SimulatedService::marks, or a built-in one; see docs/services.md"};
  }
  const sim::PlanOptions& service = args.options;
  if (service.service != 0 && plan.clients() != service.service) {
    Warn(context, absl::StrCat(path, " has ", plan.clients(), " clients, and the service ", service.service, " processes"),
         absl::StrCat("write 'clients: ", service.service, "', unless that is the experiment"));
  }
  if (service.service != 0 && plan.other_cells() + 1 < service.service_cells) {
    Warn(context, absl::StrCat(path, " has fewer cells than the service, whose other endpoints then lead to the first"),
         absl::StrCat("write 'other_cells: ", service.service_cells - 1, "'"));
  }
  return std::nullopt;
}

}  // namespace

absl::StatusOr<v1::Plan> ParseWrittenPlan(std::string_view text) {
  const absl::StatusOr<std::string> plain = WithNanoseconds(text);
  if (!plain.ok()) return plain.status();
  return sim::ParsePlan(*plain, CompleteWrittenPlan);
}

std::optional<Failure> LoadPlanFile(const Context& context, const SimArgs& args, const std::string& path, v1::Plan& plan) {
  if (!args.shaping.empty()) {
    return UsageFailure(args.shaping.front() + " applies to generated plans and has no effect on a plan file",
                        "leave it out, and edit " + path + " instead");
  }
  std::string text;
  if (auto failure = net_real::ReadTextFile(path, kPlanBytesMax, &text)) {
    if (failure->exit_code != net_real::kExitIo) return failure;
    constexpr std::string_view kBegin = "cannot read ";
    if (failure->cause.starts_with(kBegin))
      failure->cause.insert(kBegin.size(), "plan ");  // else a mistyped seed seems to be a file
    return failure;
  }
  const std::string writer = VersionOfPlan(text);
  absl::StatusOr<v1::Plan> parsed = ParseWrittenPlan(text);
  if (!parsed.ok()) {
    return Failure{net_real::kExitBadData, "bad_plan", path + ": " + std::string(parsed.status().message()),
                   IsOtherVersion(writer) ? "repair the plan, or use version " + writer + ", which wrote it"
                                          : "repair the plan; see docs/plans.md and '" + args.program + " list'"};
  }
  if (auto failure = CheckAgainstService(context, args, path, *parsed)) return failure;
  const auto asks = [](const auto& item) { return item.kind() == v1::Operation::ASK; };
  if (args.run.application == nullptr && parsed->program().empty() &&
      std::any_of(parsed->operation().begin(), parsed->operation().end(), asks)) {
    Warn(context, path + " has ASK operations, which do nothing without a service", "run it with that service's simulation");
  }
  if (parsed->expect_checker() == "lock.two_believers" && parsed->clocks_lie() && !args.run.judge_beliefs &&
      args.run.refused_excuses.empty()) {
    Warn(context, path + " expects lock.two_believers, which is excused when clocks exceed their error bound", "pass --judge-beliefs");
  }
  plan = *std::move(parsed);
  WarnOfLikelyMistakes(context, args, path, plan);
  WarnOfRoundedTime(context, path, text);
  WarnOfOtherVersion(context, path, IsOtherVersion(writer) ? writer : args.from_version);
  return std::nullopt;
}

namespace {

std::optional<Failure> LoadUnchangedPlan(const Context& context, const SimArgs& args, v1::Plan& plan) {
  if (!IsSeed(args.subject)) {
    if (args.plan_file.empty()) return LoadPlanFile(context, args, args.subject, plan);
    return UsageFailure("--plan is for a seed, and '" + args.subject + "' is a file", "pass only one plan");
  }
  const std::optional<uint64_t> seed = ParseNumber(args.subject);
  if (!seed.has_value())
    return UsageFailure("'" + args.subject + "' is not a 64-bit seed", "pass a decimal or 0x number, or a plan file");
  if (!args.plan_file.empty()) {
    std::optional<Failure> failure = LoadPlanFile(context, args, args.plan_file, plan);
    plan.set_seed(*seed);
    plan.clear_trace_hash();
    return failure;
  }
  absl::StatusOr<v1::Plan> made = sim::MakePlan(*seed, OptionsOf(args, *seed));
  if (!made.ok()) return UsageFailure(std::string(made.status().message()), "see 'bramah sim plan --help'");
  plan = *std::move(made);
  WarnOfOtherVersion(context, "seed " + args.subject, args.from_version);
  return std::nullopt;
}

}  // namespace

std::optional<Failure> LoadPlan(const Context& context, const SimArgs& args, v1::Plan& plan) {
  if (auto failure = LoadUnchangedPlan(context, args, plan)) return failure;
  if (args.overrides.empty()) return std::nullopt;
  const v1::Plan before = plan;
  if (const absl::Status status = sim::ApplyOverrides(args.overrides, plan); !status.ok())
    return UnfitFailure(args, "the plan of " + args.subject, std::string(status.message()));
  WarnOfZeros(context, args.overrides);
  for (const std::string& ratio : sim::BrokenRatios(before, plan)) WarnOfRatio(context, ratio);
  const bool is_generated = IsSeed(args.subject) && args.plan_file.empty();
  WarnOfRegionsAndQuorums(context, "the plan of " + args.subject, plan, is_generated ? v1::Plan() : before);
  return std::nullopt;
}

Failure UnfitFailure(const SimArgs& args, const std::string& plans, const std::string& why) {
  std::string values;
  for (const sim::Override& change : args.overrides) values += (values.empty() ? "" : " and ") + OverrideText(change);
  return UsageFailure(plans + " cannot take " + values + ": " + why,
                      "choose another value, or also set the knobs that it depends on");
}

void WarnOfRoundedTime(const Context& context, const std::string& subject, std::string_view text) {
  while (!text.empty()) {
    const std::string_view token = text.substr(0, TokenLength(text));
    text.remove_prefix(token.size());
    if (!absl::ascii_isdigit(token[0])) continue;
    const bool has_fraction = token.find_first_of("123456789", token.find('.')) != token.npos;
    if (!has_fraction || !ProblemOfDuration(token, sim::kTimeMax, /*may_be_zero=*/true).empty()) continue;
    const Duration duration = ParseDuration(token).value_or(0);
    if (duration != 0 && !token.ends_with("ns")) continue;
    return Warn(context, subject + " has " + std::string(token) + ", which counts as " + FormatDuration(duration),
                "use whole nanoseconds");
  }
}

std::string PlanFileText(const v1::Plan& plan) {
  std::string text = sim::FormatPlan(plan);
  size_t header_end = 0;
  while (text[header_end] == '#') header_end = text.find('\n', header_end) + 1;
  return text.insert(header_end, std::string(kWrittenBy) + Version() + "\n");
}

}  // namespace bramah::lab
