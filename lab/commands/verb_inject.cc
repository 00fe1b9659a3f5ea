// sim inject: a plan once for each of its steps and each fault.
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "bramah/internal/version/version.h"
#include "core/base/time_text.h"
#include "lab/campaign/report.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/progress_line.h"
#include "lab/commands/verbs.h"
#include "net_real/base/clock.h"
#include "sim/inject/injection.h"
#include "sim/trace/event_text.h"
#include "sim/trace/summary.h"
#include "ui/terminal/interrupt.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// Zero or empty: no restriction, or the default.
struct InjectArgs {
  SimArgs sim;
  std::vector<std::string> faults;
  std::vector<std::string> processes;
  Time from = 0;
  Time to = 0;
  Duration length = 0;
  Duration wall = 0;
  uint32_t jobs = 1;
  std::string out = "injected.plan";

  bool Selects(const sim::Injection& injection) const {
    return injection.at >= from && (to == 0 || injection.at <= to) &&
           (faults.empty() || absl::c_linear_search(faults, injection.fault_name())) &&
           (processes.empty() || absl::c_linear_search(processes, injection.process));
  }
};

// The sweep numbers the injections as if they were seeds.
class InjectionSweep {
 public:
  InjectionSweep(const Context& context, const InjectArgs& args) : context_(context), args_(args) {}

  int Run() {
    if (auto failure = Prepare()) return Report(context_, *failure);
    CatchInterrupts();
    RunAll();
    std::optional<Failure> unsaved;
    if (!tally_.violations().empty()) {
      const sim::Injection& first = injections_[tally_.violations().begin()->first];
      unsaved = WriteSimFile(args_.out, PlanFileText(sim::WithInjection(plan_, first, length_)));
    }
    const nlohmann::ordered_json report = Json();
    if (context_.json) {
      PrintIndentedJson(report);
    } else {
      Print(report);
    }
    if (unsaved.has_value()) return Report(context_, *unsaved);
    if (report["verdict"] == "incomplete") return Interrupted() != 0 ? 128 + Interrupted() : 2;
    return report["verdict"] == "violation" ? 1 : 0;
  }

 private:
  bool HasTimeLeft() const { return args_.wall == 0 || net_real::Now() - began_ < args_.wall; }

  std::optional<Failure> Prepare() {
    if (auto failure = LoadPlan(context_, args_.sim, plan_)) return failure;
    if (args_.sim.run.application != nullptr) plan_.set_service_steps(true);
    std::error_code error;
    if (std::filesystem::equivalent(args_.out, IsSeed(args_.sim.subject) ? args_.sim.plan_file : args_.sim.subject, error))
      return UsageFailure("a violation would overwrite the plan " + args_.out, "name another file with --out");
    if (auto failure = RunUnchanged()) return failure;
    if (baseline_stopped_) return std::nullopt;
    for (const std::string& name : args_.processes) {
      if (absl::c_none_of(injections_, [&name](const sim::Injection& injection) { return injection.process == name; }))
        return UsageFailure("this run has no process '" + name + "'", "name each as the timeline does, such as r1,c2");
    }
    std::erase_if(injections_, [this](const sim::Injection& injection) { return !args_.Selects(injection); });
    length_ = args_.length != 0 ? args_.length : sim::SessionEndingLength(plan_);
    if (injections_.empty())
      return UsageFailure("no step is selected", "check the plan's duration, and --from, --to, --process and --faults");
    const absl::Status valid = sim::ValidatePlan(sim::WithInjection(plan_, injections_.back(), length_));
    if (valid.ok()) return std::nullopt;
    return UsageFailure(absl::StrCat("the plan with a fault is invalid: ", valid.message()), "check --length");
  }

  std::optional<Failure> RunUnchanged() {
    sim::Summary summary;
    sim::RunOptions options = args_.sim.run;
    options.observers = {&summary};
    options.proceed = [this](uint64_t) {
      baseline_stopped_ = !HasTimeLeft();
      return !baseline_stopped_;
    };
    sim::Baseline baseline = sim::RunBaseline(plan_, options);
    if (baseline_stopped_) {
      notes_.emplace_back("note: --wall ended the run without an added fault; raise it, or shorten the plan");
      return std::nullopt;
    }
    injections_ = std::move(baseline.injections);
    for (const std::string& never : summary.NeverHappened(/*violated=*/false))
      notes_.push_back("note: without an added fault, " + never);
    const bool expected = baseline.result.expected.has_value();
    if (baseline.result.verdict == sim::Verdict::kOk && !expected) return std::nullopt;
    return Failure{net_real::kExitBadData, "bad_plan",
                   args_.sim.subject + (expected ? " has its expected violation" : " fails") + " without an added fault",
                   "pass a plan without a violation; this shows it: " + ReproLine(args_.sim)};
  }

  void RunAll() {
    ProgressLine line;
    SweepArgs sweep;
    sweep.seeds = {0, injections_.size()};
    sweep.jobs = args_.jobs;
    sweep.hang_after = args_.sim.hang_after;
    sweep.stop_on_first = true;
    sweep.abandons = true;
    sweep.run = [this](uint64_t number, JobProgress& progress) {
      return SeedResult{number, "", RunInjection(plan_, injections_[number], length_, WithProgress(args_.sim.run, progress))};
    };
    sweep.done = [&](const SeedResult& result, bool killed) {
      if (!killed || sweep.goes_on()) tally_.Add(result);
      if (result.run.longest_outage <= longest_outage_) return;
      longest_outage_ = result.run.longest_outage;
      cause_of_outage_ = injections_[result.seed].Text();
    };
    sweep.goes_on = [this] { return Interrupted() == 0 && HasTimeLeft(); };
    sweep.tick = [&] { line.Show(absl::StrCat(tally_.size(), " of ", injections_.size(), " runs")); };
    if (Sweep(sweep) == SweepEnd::kCannotFork) Warn(context_, "a worker process could not be started", "lower --jobs");
  }

  nlohmann::ordered_json Json() const {
    std::map<std::string, uint64_t> tried;
    std::set<std::pair<std::string, uint32_t>> steps;
    Time reached = 0;
    for (const uint64_t number : tally_.Seeds()) {
      if (tally_.inconclusive().contains(number)) continue;
      const sim::Injection& injection = injections_[number];
      ++tried[injection.fault_name()];
      steps.emplace(injection.process, injection.step);
      reached = injection.at;
    }
    const uint64_t runs = tally_.size() - tally_.inconclusive().size();
    nlohmann::ordered_json json = {{"verdict", runs == injections_.size() && !baseline_stopped_ ? "complete" : "incomplete"},
                                   {"violation", nullptr},
                                   {"runs", runs},
                                   {"runs_planned", injections_.size()},
                                   {"runs_inconclusive", tally_.inconclusive().size()},
                                   {"steps", steps.size()},
                                   {"reached_ns", reached},
                                   {"faults", tried},
                                   {"length_ns", length_},
                                   {"version", Version()}};
    if (!tally_.violations().empty()) {
      const auto& [number, violation] = *tally_.violations().begin();
      json["verdict"] = "violation";
      json["violation"] = ViolationJson(violation, plan_.seed(), ReplayLine(args_.sim, args_.out));
      json["violation"]["injection"] = injections_[number].Text();
    }
    AddFigures(json);
    return json;
  }

  // Only those that limit the verdict.
  void AddFigures(nlohmann::ordered_json& json) const {
    nlohmann::ordered_json figures;
    tally_.figures().AddTo(figures);
    json["longest_outage_ns"] = longest_outage_;
    json["longest_outage_injection"] = cause_of_outage_;
    json["sessions_closed"] = figures["sessions_closed"];
    nlohmann::ordered_json& caveats = json["caveats"] = notes_;
    for (const std::string caveat : figures["caveats"]) caveats.push_back(absl::StrReplaceAll(caveat, {{" seed", " run"}}));
    if (tally_.inconclusive().empty()) return;
    const auto& [number, note] = *tally_.inconclusive().begin();
    caveats.push_back(
        absl::StrCat("inconclusive: ", tally_.inconclusive().size(), " runs, first ", injections_[number].Text(), ": ", note));
  }

  void Print(const nlohmann::ordered_json& report) const {
    const auto count = [&report](const char* name) { return report[name].get<int64_t>(); };
    const auto tried = report["faults"].get<std::map<std::string, uint64_t>>();
    if (!tried.empty())
      absl::PrintF("tried, each for %s: %s\n", TimeText(length_), absl::StrJoin(tried, ", ", absl::PairFormatter(" ")));
    if (longest_outage_ > 0) absl::PrintF("longest outage: %s, with %s\n", TimeText(longest_outage_), cause_of_outage_);
    if (longest_outage_ == 0 && !tried.empty()) absl::PrintF("longest outage: none\n");
    absl::PrintF("sessions closed by a master: %d\n", count("sessions_closed"));
    for (const std::string caveat : report["caveats"]) absl::PrintF("%s\n", Escaped(caveat));
    absl::PrintF("%s: %d of %d runs done, at %d steps up to %s\n", report.value("verdict", ""), count("runs"),
                 injections_.size(), count("steps"), TimeText(count("reached_ns")));
    const nlohmann::ordered_json& violation = report["violation"];
    if (violation.is_null()) return;
    absl::PrintF("%s violates %s: %s\n    %s\n", violation.value("injection", ""), violation.value("checker", ""),
                 Escaped(sim::ReadableText(violation.value("message", ""))), violation.value("repro", ""));
  }

  const Context& context_;
  const InjectArgs& args_;
  const Time began_ = net_real::Now();
  v1::Plan plan_;
  bool baseline_stopped_ = false;  // then no injection is known
  std::vector<sim::Injection> injections_;
  Duration length_ = 0;
  std::vector<std::string> notes_;
  Tally tally_;
  Duration longest_outage_ = 0;
  std::string cause_of_outage_;  // the first injection with that outage
};

}  // namespace

void AddSimInjectVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  const auto args = std::make_shared<InjectArgs>();
  args->sim = defaults;
  CLI::App& verb = *AddSubjectVerb(sim, "inject", "Rerun a small plan with one fault at each of its steps", args->sim);
  const auto add_list = [&verb](const char* name, std::vector<std::string>& values, const char* help) {
    return verb.add_option(name, values, help)->delimiter(',')->allow_extra_args(false)->type_name("NAME");
  };
  add_list("--faults", args->faults, "Try only these faults, separated by commas")
      ->check(CLI::IsMember(std::vector<std::string>(sim::kStepFaultNames.begin(), sim::kStepFaultNames.end())));
  add_list("--process", args->processes, "Try only the steps of these processes, such as r1,c2");
  AddDuration(verb, "--from", &args->from, "Try only the steps from this simulated time", /*may_be_zero=*/true);
  AddDuration(verb, "--to", &args->to, "Try only the steps up to this simulated time")->default_str("");
  AddDuration(verb, "--length", &args->length, "How long each fault lasts (default: long enough to end a session)")
      ->default_str("");
  AddDuration(verb, "--wall", &args->wall, "Stop after this much real time")->default_str("");
  verb.add_option("--out", args->out, "Write the first failing plan here")->type_name("FILE")->capture_default_str();
  AddCheckerFlags(verb, args->sim);
  AddHangFlag(verb, args->sim);
  AddJobsFlag(verb, args->jobs);
  verb.callback([args, &context] { context.run = [args, &context] { return InjectionSweep(context, *args).Run(); }; });
}

}  // namespace bramah::lab
