#include "lab/commands/inspection.h"

#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "core/base/edit_distance.h"
#include "core/base/time_text.h"
#include "lab/campaign/report.h"
#include "lab/commands/progress_line.h"
#include "sim/trace/event_text.h"
#include "sim/trace/state.h"
#include "sim/trace/state_text.h"
#include "sim/trace/trace.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

bool HasDebugger() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("TracerPid:")) return ParseNumber(line.substr(line.find(':') + 1)).value_or(0) != 0;
  }
  return false;
}

// Replaces this process by gdb, which runs the same command line. Returns only if gdb cannot be started.
Failure RestartInGdb() {
  std::error_code error;
  const std::string program = std::filesystem::read_symlink("/proc/self/exe", error);
  std::vector<std::string> words = {"gdb", "-quiet", "-ex", "run", "--args", program};
  std::ifstream command_line("/proc/self/cmdline");
  std::string word;
  std::getline(command_line, word, '\0');  // Skips the program's name, for which `words` has the whole path.
  while (std::getline(command_line, word, '\0')) words.push_back(word);
  std::vector<char*> argv;
  argv.reserve(words.size() + 1);
  for (std::string& argument : words) argv.push_back(argument.data());
  argv.push_back(nullptr);
  execvp(argv[0], argv.data());
  return {net_real::kExitUnavailable, "no_debugger", std::string("cannot start gdb: ") + std::strerror(errno),
          "install it, or run this command in another debugger"};
}

// Counts the steps of a run, and raises SIGTRAP before the step of --break. It captures the state of the processes of --state
// after the step of --until, or else at the end of the run.
class Inspector : public sim::Observer {
 public:
  // `args` must outlive the inspector.
  explicit Inspector(const InspectArgs* args) : args_(args) {}

  // The number of steps so far. It stops at the step of --until.
  uint64_t steps() const { return steps_; }
  // Returns whether the run has taken the step of --until.
  bool arrived() const { return args_->step != 0 && steps_ >= args_->step; }
  // The name of the process that took the last counted step.
  const std::string& process() const { return process_; }
  // The input and the effects of the step of --until. Empty if the run has not arrived there.
  const sim::StepText& step() const { return step_; }
  // The captured state, and the time at which it was captured.
  const v1::State& state() const { return state_; }
  Time at() const { return at_; }

  void Attached(const sim::World& world) override { world_ = &world; }

  void Stepping(sim::ProcessId process, const sim::Node& node, const Input& input) override {
    if (steps_ + 1 != args_->break_step) return;
    Break(process, sim::InputName(input), node.server_view() != nullptr ? "replica::Server::Step" : "client::Client::Step");
  }
  void ServiceStepping(sim::ProcessId process, const sim::ServiceInput& input) override {
    if (steps_ + 1 == args_->break_step) Break(process, sim::InputName(input), "SimulatedApplication::Run");
  }

  void Stepped(Time, sim::ProcessId process, const sim::Node&, const Input& input, const Effects& effects) override {
    if (CountStep(process)) step_ = sim::DescribeStep(input, effects);
  }
  void ServiceStepped(Time, sim::ProcessId process, const sim::ServiceStep& step) override {
    if (CountStep(process)) step_ = sim::DescribeStep(step);
  }

  void CarriedOut(Time at, sim::ProcessId) override {
    if (arrived()) CaptureState(at);
  }
  void Ended(Time at) override { CaptureState(at); }

 private:
  void Break(sim::ProcessId process, const std::string& input, const char* function) const {
    std::fflush(stdout);
    absl::FPrintF(stderr,
                  "before step %d at %s, in which %s takes: %s\n"
                  "to enter it: tbreak bramah::%s, then continue; variables need the program of 'make debug'\n",
                  args_->break_step, TimeText(world_->now()), world_->NameOf(process), input, function);
    std::raise(SIGTRAP);
  }

  // Returns whether this is the step of --until.
  bool CountStep(sim::ProcessId process) {
    if (arrived()) return false;
    ++steps_;
    process_ = world_->NameOf(process);
    return arrived();
  }

  // Returns whether --state selects the process: by its name, by its first letter as in "r*", by its role, or as "all".
  bool IsSelected(sim::ProcessId id) const {
    const auto is_given = [this](std::string_view word) { return absl::c_linear_search(args_->state, word); };
    if (is_given(sim::kMaster) && world_->FindMaster() == id) return true;
    if (is_given(sim::kFollower) && world_->FindFollower() == id) return true;
    const std::string& name = world_->NameOf(id);
    return is_given("all") || is_given(name) || is_given(name.substr(0, 1) + "*");
  }

  // Only the first call has an effect.
  void CaptureState(Time at) {
    if (captured_) return;
    captured_ = true;
    at_ = at;
    std::vector<sim::ProcessId> processes;
    // Strangers are the replicas s1, s2 and so on of a foreign cell.
    for (sim::ProcessId id = 0; id < world_->processes_with_strangers(); ++id) {
      if (IsSelected(id)) processes.push_back(id);
    }
    state_ = sim::StateOf(*world_, processes);
  }

  const InspectArgs* args_;
  const sim::World* world_ = nullptr;  // Valid only during the run.
  uint64_t steps_ = 0;
  bool captured_ = false;  // `at_` and `state_` are set.
  Time at_ = 0;
  std::string process_;
  sim::StepText step_;
  v1::State state_;
};

// Checks that each of `names`, the words of --state, is a role, a pattern, or a process that `plan` has.
std::optional<Failure> CheckProcesses(const std::vector<std::string>& names, const v1::Plan& plan) {
  const bool has_strangers =
      absl::c_any_of(plan.fault(), [](const v1::Fault& fault) { return fault.kind() == v1::Fault::STRANGER; });
  std::vector<std::string> known;
  const auto add_numbered = [&known](const char* letter, uint32_t count) {
    for (uint32_t number = count; number > 0; --number) known.push_back(absl::StrCat(letter, number));
  };
  add_numbered("r", plan.replicas());
  add_numbered("c", plan.clients());
  if (has_strangers) add_numbered("s", plan.replicas());
  known.insert(known.end(), {"all", "master", "follower", "r*", "c*"});
  for (const std::string& name : names) {
    if (absl::c_linear_search(known, name)) continue;
    const std::string clients = plan.clients() == 0 ? "" : absl::StrCat(", c1 to c", plan.clients());
    return UsageFailure(absl::StrCat("this run has no process '", name, "'; the nearest is '", NearestName(name, known), "'"),
                        absl::StrCat("name r1 to r", plan.replicas(), clients, ", master or all"));
  }
  return std::nullopt;
}

// Fails if the run has ended before a point that `args` name.
std::optional<Failure> CheckArrival(const InspectArgs& args, const Inspector& inspector, const sim::RunResult& result) {
  const bool misses_time = args.time != kNever && result.simulated < args.time;
  const bool misses_step = inspector.steps() < args.step || inspector.steps() < args.break_step;
  if (!misses_time && !misses_step) return std::nullopt;
  const std::string how = result.violations.empty() ? "" : ", with a violation of " + result.violations[0].checker;
  return UsageFailure(absl::StrCat("the run ends after step ", inspector.steps(), " at ", TimeText(result.simulated), how),
                      "name an earlier point; --state without --until shows the end");
}

void PrintInspection(const InspectArgs& args, const Inspector& inspector, const std::vector<sim::Violation>& violations) {
  absl::PrintF("stopped at %s, after step %d", TimeText(inspector.at()), inspector.steps());
  if (inspector.arrived()) absl::PrintF(", in which %s took: %s", inspector.process(), Escaped(inspector.step().input));
  absl::PrintF("\n");
  for (const std::string& effect : inspector.step().effects) absl::PrintF("  %s\n", Escaped(effect));
  for (const sim::Violation& found : violations) {
    absl::PrintF("%s at %s: %s\n", found.checker, TimeText(found.at), Escaped(sim::ReadableText(found.message)));
  }
  if (args.state.empty()) return;
  if (inspector.state().replicas().empty() && inspector.state().clients().empty()) {
    absl::PrintF("no process has that role now; --state all shows all\n");
    return;
  }
  for (const std::string& line : sim::StateLines(inspector.state())) {
    const bool is_heading = line[0] != ' ';
    absl::PrintF("%s%s\n", is_heading ? "\n" : "", Escaped(line));
  }
}

void PrintInspectionJson(const SimArgs& sim, uint64_t seed, const Inspector& inspector,
                         const std::vector<sim::Violation>& violations) {
  nlohmann::ordered_json json = {{"step", inspector.steps()}, {"at_ns", inspector.at()}, {"process", inspector.process()}};
  json["violations"] = nlohmann::ordered_json::array();
  for (const sim::Violation& found : violations) json["violations"].push_back(ViolationJson(found, seed, ReproLine(sim)));
  json.update(sim::StateJson(inspector.state()));
  PrintIndentedJson(json);
}

// Parses the value of --until, which is a step if it is a plain number, and otherwise a time. Throws CLI11's error if it is bad.
void ParseUntilOption(const std::string& text, InspectArgs& args) {
  const std::optional<uint64_t> number = ParseNumber(text);
  const bool is_step = ProblemOfInteger(text, /*may_be_negative=*/false).empty() && number.value_or(0) > 0;
  const bool is_time = !number.has_value() && ProblemOfDuration(text, kDurationMax, /*may_be_zero=*/true).empty();
  if (!is_step && !is_time) {
    throw CLI::ValidationError("--until", "'" + text + "' is neither a step from 1 on nor a time with its unit, such as 2.5s");
  }
  args.step = is_step ? number.value_or(0) : 0;
  if (is_time) args.time = ParseDuration(text).value_or(0);
}

}  // namespace

void AddInspectFlags(CLI::App& verb, InspectArgs& args, const std::vector<CLI::Option*>& others) {
  const auto set_until = [&args](const std::string& text) { ParseUntilOption(text, args); };
  const auto set_state = [&args](const std::string& text) {
    args.state = absl::StrSplit(Keyword(text), ',', absl::SkipEmpty());
    if (args.state.empty()) throw CLI::ValidationError("--state", "it names no process; write r1, c2, master or all");
  };
  const std::vector<CLI::Option*> own = {
      verb.add_option_function<std::string>("--until", set_until,
                                            "Stop after this step, numbered as in the HTML report, or at this time")
          ->type_name("STEP|TIME"),
      verb.add_option_function<std::string>("--state", set_state,
                                            "Print the state of these, of master or of all, instead of a timeline")
          ->type_name("PROCESS,..."),
      verb.add_option("--break", args.break_step, "Stop in gdb just before this step; see 'make debug'")
          ->check(CLI::Range(uint64_t{1}, uint64_t{INT64_MAX}))
          ->type_name("N")};
  for (CLI::Option* const option : own) {
    for (CLI::Option* const other : others) option->excludes(other);
  }
}

int Inspect(const Context& context, const SimArgs& sim, const InspectArgs& args, const v1::Plan& plan, sim::RunOptions options) {
  constexpr uint64_t kShowEvery = 1 << 14;  // The progress line is updated after so many events of the world.
  if (auto failure = CheckProcesses(args.state, plan)) return Report(context, *failure);
  if (args.step != 0 && args.step < args.break_step) {
    return Report(context, UsageFailure("--until ends the run before the step of --break", "name a later step, or leave it out"));
  }
  if (args.break_step != 0 && !HasDebugger()) return Report(context, RestartInGdb());
  Inspector inspector(&args);
  ProgressLine line;
  options.observers.push_back(&inspector);
  options.stop_at = args.time;
  options.proceed = [&, has_timeline = options.timeline != nullptr](uint64_t number) {
    if (number % kShowEvery == 0 && !has_timeline) line.Show(absl::StrCat("step ", inspector.steps()));
    return !inspector.arrived();
  };
  sim::RunResult result = sim::RunPlan(plan, options);
  line.Clear();
  const bool was_refused = result.events == 0 && !result.note.empty();
  if (was_refused) return Report(context, {net_real::kExitBadData, "bad_plan", result.note, "see docs/plans.md"});
  if (auto failure = CheckArrival(args, inspector, result)) return Report(context, *failure);
  // A run goes on after an unmet expectation, so its end is not the state of interest. A second run stops at the expectation.
  const bool has_unmet_expectation = !result.violations.empty() && result.violations[0].checker == "plan.expectation";
  if (has_unmet_expectation && !args.NamesPoint()) {
    options.timeline = nullptr;
    options.stop_at = result.violations[0].at;
    inspector = Inspector(&args);
    sim::RunPlan(plan, options);
  }
  const int code = result.violations.empty() ? 0 : 1;
  if (result.expected.has_value()) result.violations.push_back(*result.expected);
  if (context.json) {
    PrintInspectionJson(sim, plan.seed(), inspector, result.violations);
  } else {
    PrintInspection(args, inspector, result.violations);
  }
  return code;
}

}  // namespace bramah::lab
