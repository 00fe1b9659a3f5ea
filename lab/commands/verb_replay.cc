// sim replay: one run, as a timeline, a trace or a page.
#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "bramah/internal/version/version.h"
#include "core/base/time_text.h"
#include "lab/campaign/report.h"
#include "lab/commands/inspection.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/run_page.h"
#include "lab/commands/verbs.h"
#include "net_real/base/clock.h"
#include "sim/jepsen/jepsen_history.h"
#include "sim/trace/event_text.h"
#include "sim/trace/subjects.h"
#include "sim/trace/summary.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// Which lines of the timeline are printed.
struct TimelineFilter {
  Time from = 0;
  bool from_given = false;
  Time to = 0;  // 0: no limit
  std::string process;
  std::string path;

  bool IsSet() const { return from_given || to != 0 || !process.empty() || !path.empty(); }
  bool Takes(Time at, const std::string& line) const {
    if (at < from || (to != 0 && at > to)) return false;
    const sim::Subjects subjects = sim::SubjectsOf(line);
    return (process.empty() || subjects.HasProcess(process)) && (path.empty() || subjects.HasPath(path));
  }
};

struct ReplayArgs {
  SimArgs sim;
  std::string trace;
  std::string history;
  std::string html;
  Time around = 0;
  bool around_given = false;
  bool hang_after_given = false;
  TimelineFilter filter;
  InspectArgs inspect;
};

struct Replay {
  v1::Plan plan;
  sim::RunResult result;
  sim::Summary summary;
  Duration wall = 0;

  bool IsSlow() const { return result.violations.empty() && result.slow.has_value(); }
  std::vector<std::string> NeverHappened() const {
    std::vector<std::string> notes = summary.NeverHappened(!result.violations.empty());
    if (!plan.full_strength() || !result.violations.empty() || result.expected.has_value()) return notes;
    for (const std::string& part : summary.load().IdlePartsOf(plan)) notes.push_back(part + ", had no effect");
    return notes;
  }
};

nlohmann::ordered_json ReplayJson(const Replay& replay, const ReplayArgs& args) {
  nlohmann::ordered_json violations = nlohmann::ordered_json::array();
  for (const sim::Violation& violation : replay.result.violations)
    violations.push_back(ViolationJson(violation, replay.plan.seed(), ReproLine(args.sim)));
  nlohmann::ordered_json slow = nlohmann::ordered_json::array();
  if (replay.IsSlow()) slow.push_back(ViolationJson(*replay.result.slow, replay.plan.seed(), ReproLine(args.sim)));
  const double wall = Seconds(replay.wall);
  nlohmann::ordered_json json = {{"verdict", VerdictName(replay.result.verdict)},
                                 {"trace_hash", absl::StrCat(absl::Hex(replay.result.trace_hash, absl::kZeroPad16))},
                                 {"violations", violations},
                                 {"slow", slow},
                                 {"events", replay.result.events},
                                 {"events_per_second", Ratio(static_cast<double>(replay.result.events), wall)},
                                 {"simulated_seconds", Seconds(replay.result.simulated)},
                                 {"wall_seconds", wall},
                                 {"simulated_to_wall", Ratio(Seconds(replay.result.simulated), wall)},
                                 {"note", replay.result.note},
                                 {"faults", replay.summary.faults()},
                                 {"calls", replay.summary.calls()},
                                 {"never_happened", replay.NeverHappened()},
                                 {"version", Version()}};
  Figures::Of(replay.result).AddTo(json);
  return json;
}

std::string CountsText(const std::map<std::string, uint64_t>& counts) {
  return counts.empty() ? "none" : absl::StrJoin(counts, ", ", absl::PairFormatter(" "));
}

void PrintReplaySummary(const Replay& replay, const ReplayArgs& args) {
  constexpr size_t kNeverPrintedMax = 8;
  absl::PrintF("faults injected: %s\ncalls: %s\n", CountsText(replay.summary.faults()), CountsText(replay.summary.calls()));
  absl::PrintF("%s", FiguresText(ReplayJson(replay, args)));
  const std::vector<std::string> never = replay.NeverHappened();
  for (size_t i = 0; i < std::min(never.size(), kNeverPrintedMax); ++i) absl::PrintF("note: %s\n", Escaped(never[i]));
  if (never.size() > kNeverPrintedMax) absl::PrintF("note: %d more such notes are in -o json\n", never.size() - kNeverPrintedMax);
  if (!args.html.empty()) absl::PrintF("page: %s\n", Escaped(args.html));
  for (const sim::Violation& violation : replay.result.violations) {
    absl::PrintF("%s at %s: %s\n", violation.checker, TimeText(violation.at), Escaped(sim::ReadableText(violation.message)));
  }
  if (replay.IsSlow()) {
    absl::PrintF("slow at %s: %s\n", TimeText(replay.result.slow->at), Escaped(sim::ReadableText(replay.result.slow->message)));
  }
  const std::string note = replay.result.note.empty() ? "" : " (" + Escaped(replay.result.note) + ")";
  const std::string hash = absl::StrCat(absl::Hex(replay.result.trace_hash, absl::kZeroPad16));
  absl::PrintF("%s%s: %d events, %.1f simulated seconds, trace hash %s\n", VerdictName(replay.result.verdict), note,
               replay.result.events, Seconds(replay.result.simulated), hash);
  const std::string& recorded = replay.plan.trace_hash();
  if (!recorded.empty() && recorded != hash)
    absl::PrintF("the plan recorded trace hash %s: the build, the plan or the options have changed\n", Escaped(recorded));
  if (replay.result.verdict != sim::Verdict::kOk) absl::PrintF("    %s\n", ReproLine(args.sim));
}

// Writes lines to a file in large pieces, and remembers the first error.
class LineWriter {
 public:
  explicit LineWriter(const std::string& path) : failure_(file_.OpenInPlace(path)) {}

  const std::optional<Failure>& failure() const { return failure_; }

  void Add(const std::string& line) {
    pending_.append(line).push_back('\n');
    if (pending_.size() >= kPieceBytes) Flush();
  }

  const std::optional<Failure>& Finish() {
    Flush();
    if (!failure_.has_value()) failure_ = file_.Finish();
    return failure_;
  }

 private:
  static constexpr size_t kPieceBytes = 8 << 10;

  void Flush() {
    if (!failure_.has_value()) failure_ = file_.Write(pending_);
    pending_.clear();
  }

  OutputFile file_;
  std::optional<Failure> failure_;
  std::string pending_;
};

// No option is ignored.
std::optional<Failure> CheckReplayArgs(const Context& context, const ReplayArgs& args, const v1::Plan& plan) {
  const TimelineFilter& filter = args.filter;
  if (args.html.empty() && (args.around_given || args.hang_after_given)) {
    return UsageFailure(std::string(args.around_given ? "--around" : "--hang-after") + " applies only to an HTML report",
                        "add --html FILE");
  }
  const std::array<std::string, 3> outputs = {args.html, args.trace, args.history};
  for (const std::string& output : outputs) {
    if (!output.empty() && !output.starts_with("/dev/") && std::count(outputs.begin(), outputs.end(), output) > 1)
      return UsageFailure("two options would write " + output, "name a file for each");
    std::error_code error;
    const std::string& input = IsSeed(args.sim.subject) ? args.sim.plan_file : args.sim.subject;
    if (!std::filesystem::is_regular_file(output, error) || !std::filesystem::equivalent(output, input, error)) continue;
    return UsageFailure("writing " + output + " would overwrite the plan", "name another file");
  }
  if (context.json && filter.IsSet()) {
    return UsageFailure("--from, --to, --process and --path filter the timeline, which JSON does not have", "leave out -o json");
  }
  if (filter.to != 0 && filter.to < filter.from) return UsageFailure("--to is before --from", "swap them");
  if (!filter.path.empty() && !filter.path.starts_with('/'))
    return UsageFailure("--path does not begin with '/'", "write it as the timeline does");
  if (filter.process.empty()) return std::nullopt;
  const uint64_t number = ParseNumber(filter.process.substr(1)).value_or(0);
  const bool is_server = filter.process[0] == 'r' || filter.process[0] == 's';
  const bool is_client = filter.process[0] == 'c';
  const bool is_in_range = (is_server && number <= plan.replicas()) || (is_client && number <= plan.clients());
  if (number > 0 && is_in_range) return std::nullopt;
  return UsageFailure("this run has no process '" + filter.process + "'",
                      absl::StrFormat("name one of r1 to r%d or c1 to c%d", plan.replicas(), plan.clients()));
}

// A page or a state replaces the timeline, unless a part of that is asked for.
sim::RunOptions WithTimeline(const Context& context, const ReplayArgs& args) {
  sim::RunOptions options = args.sim.run;
  const bool is_replaced = !args.html.empty() || !args.inspect.state.empty() || args.inspect.break_step != 0;
  if (context.json || (is_replaced && !args.filter.IsSet())) return options;
  options.timeline_has_calls = args.filter.IsSet();
  options.timeline = [&args](Time at, const std::string& line) {
    if (args.filter.Takes(at, line)) absl::PrintF("%12.6f  %s\n", Seconds(at), Escaped(line));
    if (args.sim.run.application != nullptr) std::fflush(stdout);  // A user's service may crash this program at any step.
  };
  return options;
}

// Runs the plan even if its trace or history cannot be written, and returns that failure.
std::optional<Failure> RunHere(const Context& context, const ReplayArgs& args, Replay& replay) {
  std::optional<LineWriter> trace;
  sim::RunOptions options = WithTimeline(context, args);
  options.version = Version();
  options.observers.push_back(&replay.summary);
  if (!args.trace.empty() && !trace.emplace(args.trace).failure().has_value()) {
    options.trace = [&trace](const std::string& line) { trace->Add(line); };
  }
  sim::JepsenHistory history;
  OutputFile history_file;
  std::optional<Failure> failure = args.history.empty() ? std::nullopt : history_file.OpenInPlace(args.history);
  if (!args.history.empty()) options.observers.push_back(&history);
  const Time start = net_real::Now();
  replay.result = sim::RunPlan(replay.plan, options);
  replay.wall = net_real::Now() - start;
  if (replay.result.verdict == sim::Verdict::kOk) sim::CheckRepeatable(replay.plan, options, replay.result);
  for (const std::string& omission : history.Omissions()) Warn(context, omission, "see sim/jepsen/format.md");
  if (!args.history.empty() && !failure.has_value()) failure = history_file.Write(history.Text());
  if (!args.history.empty() && !failure.has_value()) failure = history_file.Finish();
  return trace.has_value() && trace->Finish().has_value() ? trace->failure() : failure;
}

int RunReplay(const Context& context, const ReplayArgs& args) {
  Replay replay;
  if (auto failure = LoadPlan(context, args.sim, replay.plan)) return Report(context, *failure);
  if (auto failure = CheckReplayArgs(context, args, replay.plan)) return Report(context, *failure);
  if (args.inspect.IsSet()) return Inspect(context, args.sim, args.inspect, replay.plan, WithTimeline(context, args));
  RunPage page;
  if (!args.html.empty()) {
    const PageCommands commands = args.sim.page_commands.value_or(PageCommands::OfReplay(ReproLine(args.sim)));
    page = MakeRunPage(replay.plan, args.sim, commands, args.around_given ? std::optional(args.around) : std::nullopt);
    if (auto failure = WriteSimFile(args.html, page.html)) return Report(context, *failure);
  }
  std::optional<Failure> trace_failure;
  if (page.fatal.has_value()) {
    replay.result = *page.fatal;
  } else {
    trace_failure = RunHere(context, args, replay);
  }
  if (context.json) {
    PrintIndentedJson(ReplayJson(replay, args));
  } else {
    PrintReplaySummary(replay, args);
  }
  if (!trace_failure.has_value()) return static_cast<int>(replay.result.verdict);
  trace_failure->code = "io";
  return Report(context, *trace_failure);
}

}  // namespace

void AddSimReplayVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  auto args = std::make_shared<ReplayArgs>();
  args->sim = defaults;
  CLI::App* verb = AddSubjectVerb(sim, "replay", "Run one seed or plan, and print its timeline or write its page", args->sim);
  AddCheckerFlags(*verb, args->sim);
  verb->add_option("--html", args->html, "Write the run as a self-contained web page instead of a timeline")->type_name("FILE");
  AddDuration(*verb, "--around", &args->around, "Open the HTML report at this simulated time, with the nearby steps in detail",
              /*may_be_zero=*/true)
      ->default_str("");
  AddDuration(*verb, "--hang-after", &args->sim.hang_after, "With --html, report a step that takes this much wall-clock time");
  AddDuration(*verb, "--from", &args->filter.from, "Print the timeline, with calls, from this simulated time",
              /*may_be_zero=*/true);
  AddDuration(*verb, "--to", &args->filter.to, "Print the timeline, with calls, up to this simulated time")->default_str("");
  verb->add_option("--process", args->filter.process, "Print only lines about this process, such as r2, with calls")
      ->type_name("NAME");
  verb->add_option("--path", args->filter.path, "Print only lines about this path and its descendants, with calls")
      ->type_name("PATH");
  verb->add_option("--trace", args->trace, "Write every step as a JSON line")->type_name("FILE");
  verb->add_option("--history", args->history, "Write the calls in Jepsen's EDN form, for Knossos")->type_name("FILE");
  AddInspectFlags(*verb, args->inspect, {verb->get_option("--html"), verb->get_option("--trace"), verb->get_option("--history")});
  verb->add_flag("--paranoid", args->sim.run.paranoid, "Check whole states during the run, and each entry against a model");
  verb->callback([verb, args, &context] {
    args->filter.from_given = verb->count("--from") > 0;
    args->around_given = verb->count("--around") > 0;
    args->hang_after_given = verb->count("--hang-after") > 0;
    context.run = [args, &context] { return RunReplay(context, *args); };
  });
}

}  // namespace bramah::lab
