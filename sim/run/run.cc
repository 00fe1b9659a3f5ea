#include "sim/run/run.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/problem.h"
#include "core/base/time_text.h"
#include "sim/base/check_handler.h"
#include "sim/base/timeline_phrases.h"
#include "sim/check/checkers.h"
#include "sim/plan/plan.h"
#include "sim/run/cell_group.h"
#include "sim/run/checks/suite.h"
#include "sim/run/expectations.h"
#include "sim/run/liveness/phase.h"
#include "sim/run/nodes.h"
#include "sim/run/operator.h"
#include "sim/run/outcome.h"
#include "sim/run/program_runner.h"
#include "sim/run/spare_disk.h"
#include "sim/trace/event_text.h"
#include "sim/trace/narrator.h"
#include "sim/trace/plan_narrator.h"
#include "sim/trace/service_figures.h"
#include "sim/trace/trace.h"
#include "sim/trace/traffic.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// Takes one cell through the phases of a run, and writes its trace.
class Run : public Observer {
 public:
  // Adds itself to `group`. `written`: `plan` before its workloads were expanded. `first`: of that group, unless this is it.
  Run(const v1::Plan& plan, const v1::Plan& written, const RunOptions& options, CellGroup<Run>& group, Run* first = nullptr)
      : plan_(plan),
        options_(options),
        group_(group),
        nodes_(plan),
        suite_(plan, options, nodes_),
        number_(first == nullptr ? 0 : static_cast<uint32_t>(group.others().size()) + 1),
        programs_(first == nullptr ? MakePrograms() : first->programs_),
        world_(
            plan, [this](ProcessId process) { return MakeNode(process); }, &suite_,
            programs_ == nullptr ? options.application : programs_->ApplicationsOf(number_, plan)),
        operator_(plan, world_, nodes_, suite_.operators()),
        liveness_(world_, operator_, suite_.grants(), suite_.reporter(), [this](Time until) { return AdvanceTo(until); }),
        outcome_(plan, options),
        traffic_(outcome_.period()),
        service_figures_(outcome_.period()),
        expectations_(plan) {
    const auto record = [this](const cell::Cell& cell, const v1::Command& command) {
      programs_->Observe(number_, cell, command);
    };
    suite_.Attach(world_, programs_ == nullptr ? CheckerSuite::RecordState() : record);
    if (options.trace != nullptr) world_.AddObserver(this);
    world_.AddObserver(&liveness_);
    world_.AddObserver(&outcome_);
    world_.AddObserver(&traffic_);
    if (options.application != nullptr) world_.AddObserver(&service_figures_);
    if (!expectations_.empty()) world_.AddObserver(&expectations_);
    world_.SpareDisksIf([this](ProcessId process) { return CanSpareDisk(world_, process); });
    world_.OperateWith([this](const v1::Fault& fault, ProcessId replica) { operator_.Act(fault, replica); },
                       [this](const v1::Fault& fault, ProcessId replica) { return operator_.WhyNot(fault, replica); });
    if (options.timeline != nullptr) {
      world_.AddObserver(&narrator_.emplace(options.timeline, options.timeline_has_calls));
      world_.AddObserver(&plan_narrator_.emplace(options.timeline, written));
    }
    for (Observer* observer : options.observers) world_.AddObserver(observer);
    group.Add(*this);
  }

  Application& ApplicationOf(uint32_t client) { return world_.ApplicationOf(plan_.replicas() + client - 1); }

  // Runs the whole group. Call it on the first cell only.
  RunResult Execute();

  // For CellGroup.
  Time NextDue() const { return std::min(world_.next_time(), LookDue()); }
  void RunDue(Time due) {
    if (!world_.Advance(due)) Look();
  }
  void GrantWishes(Time now) { world_.GrantAllWishes(now); }
  void SkipTo(Time until) { world_.Advance(until); }
  Checkers& checkers() { return suite_.checkers(); }

  void Stepped(Time at, ProcessId process, const Node&, const Input& input, const Effects& effects) override {
    trace_.Add(at, world_.NameOf(process), input, effects);
  }
  void ServiceStepped(Time at, ProcessId process, const ServiceStep& step) override {
    trace_.Add(at, world_.NameOf(process), step);
  }
  void Ended(Time) override { trace_.Finish(/*whole=*/!group_.stopped()); }

 private:
  std::shared_ptr<ProgramRunner> MakePrograms();
  std::unique_ptr<Node> MakeNode(ProcessId process);
  // Renders the line only if somebody listens.
  template <class Render>
  void Tell(Time at, Render&& render) {
    if (options_.timeline != nullptr) options_.timeline(at, render());
  }
  Time LookDue() const {
    return std::min({liveness_.due(), expectations_.due(), operator_.pods().due(), options_.stop_at});
  }
  void Look() {
    if (operator_.pods().due() <= world_.now()) operator_.pods().Look();
    if (liveness_.due() <= world_.now()) liveness_.Look();
    if (expectations_.due() <= world_.now()) expectations_.Look();
    if (options_.stop_at <= world_.now()) group_.Stop();
  }
  // Lets things happen up to `until`; false as soon as there is a violation.
  bool AdvanceTo(Time until) {
    if (!group_.others().empty()) return group_.AdvanceAllTo(until);
    for (;;) {
      while (group_.Proceeds() && world_.Advance(std::min(until, LookDue()))) {
        if (checkers().violation().has_value()) return false;
      }
      if (group_.stopped()) return false;
      if (LookDue() > until) return !checkers().violation().has_value();
      Look();
      if (checkers().violation().has_value()) return false;
    }
  }

  bool SafetyPhase() { return AdvanceTo(plan_.duration_ns()); }
  void Lift();
  // These return false as soon as there is a violation.
  bool CheckLiveness();

  const v1::Plan& plan_;
  const RunOptions& options_;
  CellGroup<Run>& group_;
  Nodes nodes_;
  CheckerSuite suite_;
  TraceWriter trace_{options_.trace};
  std::optional<Narrator> narrator_;
  std::optional<PlanNarrator> plan_narrator_;
  const uint32_t number_;                    // in its group
  std::shared_ptr<ProgramRunner> programs_;  // of the group; null if the plan has none
  World world_;
  Operator operator_;
  LivenessPhase liveness_;
  Outcome outcome_;
  Traffic traffic_;
  ServiceFigures service_figures_;
  Expectations expectations_;
};

std::shared_ptr<ProgramRunner> Run::MakePrograms() {
  if (plan_.program().empty()) return nullptr;
  return std::make_shared<ProgramRunner>(plan_, options_, suite_.reporter(), [this] {
    Time now = world_.now();
    for (const Run* const other : group_.others()) now = std::max(now, other->world_.now());
    return now;
  });
}

std::unique_ptr<Node> Run::MakeNode(ProcessId process) {
  const Time superuser_until = world_.plan().superuser_until_ns();
  if (superuser_until > 0 && world_.IsReplica(process))
    nodes_.ConfigOf(process).superuser = world_.now() < superuser_until ? "c1" : "";
  // In plans with odd seeds, replicas listen on a wildcard address, which does not tell them where they are.
  if (world_.IsReplica(process) && plan_.seed() % 2 == 0) nodes_.ConfigOf(process).dialling.listen = world_.EndpointAt(process);
  const auto backed_up = [this, process](Time began, v1::Code code, const std::string& file) {
    backup::Backup saved;
    const std::optional<Problem> problem = code == v1::OK ? backup::Read(file, saved) : std::nullopt;
    if (problem.has_value()) return checkers().Report("cell.acknowledged_writes", world_.now(), "a download " + problem->Line());
    suite_.operators().BackedUp(world_.now(), process, began, code, code == v1::OK ? &saved : nullptr);
    if (code == v1::OK) operator_.Keep(file);
    Tell(world_.now(), [&] {
      return absl::StrCat(world_.NameOf(process), " backs up entry ", saved.meta.index.value(), ": ", v1::Code_Name(code));
    });
  };
  return nodes_.Make(process, backed_up, suite_.ZooKeeperConfigOf(process));
}

void Run::Lift() {
  world_.LiftFaults();
  operator_.Finish();
  suite_.operators().Lifted();
}

bool Run::CheckLiveness() {
  Lift();
  for (Run* const other : group_.others()) other->Lift();
  for (Run* const other : group_.others()) {
    if (!other->liveness_.Check()) return false;
  }
  return liveness_.Check();
}

RunResult Run::Execute() {
  if (options_.trace != nullptr) trace_.Begin(plan_, options_.version);
  RunResult result;
  bool complete = true;
  try {
    if (SafetyPhase() && CheckLiveness() && !group_.stopped()) {
      complete = suite_.Finish();
      for (Run* const other : group_.others()) complete = other->suite_.Finish() && complete;
      const std::string broken = options_.judge == nullptr ? "" : options_.judge();
      if (!broken.empty()) suite_.Report("service.promise", world_.now(), broken);
    }
  } catch (const CheckFailed& failed) {
    checkers().Report("core.check", world_.now(),
                     absl::StrCat(failed.failure.file, ":", failed.failure.line, ": ", failed.failure.condition));
  }
  world_.TellEnded();
  if (group_.TakeViolations()) {
    const Violation& violation = *checkers().violation();
    result.verdict = Verdict::kViolation;
    result.violations.push_back(violation);
    Tell(violation.at,
         [&] { return absl::StrCat(phrase::kViolation, " of ", violation.checker, ": ", ReadableText(violation.message)); });
    for (const Witness& witness : violation.witnesses)
      Tell(violation.at,
           [&] { return absl::StrCat(phrase::kWitness, "at ", TimeText(witness.at), " ", ReadableText(witness.Text())); });
  } else if (group_.stopped()) {
    result.verdict = Verdict::kInconclusive;
    result.note = "the run was stopped";
  } else if (!complete) {
    result.verdict = Verdict::kInconclusive;
    result.note = "the search through the history reached its limit";
  } else if (!liveness_.unrecovered().empty()) {
    result.note = liveness_.unrecovered();
  } else if (checkers().sums_unjudged() > 0) {
    result.note =
        absl::StrCat("the Adds on ", checkers().sums_unjudged(), " names were not all checked: too many unknown outcomes");
  }
  result.trace_hash = world_.trace_hash();
  result.events = world_.events();
  result.simulated = world_.now();
  result.probes = world_.probes();
  result.probes.Merge(suite_.probes());
  result.slow = suite_.reporter()->slow();
  result.cases = suite_.reporter()->cases();
  result.excused = suite_.reporter()->ExcusedUntil(world_.now());
  for (Run* const other : group_.others()) {
    result.trace_hash = FoldHash(result.trace_hash, other->world_.trace_hash());
    result.events += other->world_.events();
    if (!result.slow.has_value()) result.slow = other->suite_.reporter()->slow();
    result.cases.Add(other->suite_.reporter()->cases());
    result.excused.AddCell(other->suite_.reporter()->ExcusedUntil(other->world_.now()));
  }
  const auto count = [&result](Excuse excuse) { return result.excused.counts[static_cast<size_t>(excuse)]; };
  result.excuses = {static_cast<uint32_t>(count(Excuse::kUndetectableMistake).grants),
                    static_cast<uint32_t>(count(Excuse::kLossyRestore).uses)};
  outcome_.Finish(result);
  outcome_.AddTo(result.measures, result.simulated);
  traffic_.AddTo(result.measures);
  service_figures_.AddTo(result.measures);
  result.marks.assign(service_figures_.marks().begin(), service_figures_.marks().end());
  if (!absl::c_linear_search(options_.ignored, "plan.expectation")) expectations_.Finish(result);
  return result;
}

// Only the first cell has a trace and observers.
RunResult RunCells(const v1::Plan& plan, const v1::Plan& written, const RunOptions& options, CellGroup<Run>& group) {
  if (options.application_elsewhere == nullptr && plan.program().empty()) {
    RunResult result;
    result.verdict = Verdict::kInconclusive;
    result.note = "other_cells: this plan needs a service that uses several cells; run it with that service's simulator";
    return result;
  }
  std::deque<v1::Plan> plans = {PlanOfCell(plan, 0)};
  std::deque<RunOptions> others;
  Run first(plans[0], written, options, group);
  std::deque<Run> runs;  // destroyed before `first`, whose applications they use
  for (uint32_t cell = 1; cell <= plan.other_cells(); ++cell) {
    RunOptions& other = others.emplace_back();
    other.paranoid = options.paranoid;
    other.ignored = options.ignored;
    other.refused_excuses = options.refused_excuses;
    other.timeline_has_calls = options.timeline_has_calls;
    if (options.timeline != nullptr) {
      other.timeline = [&options, cell](Time at, const std::string& line) {
        options.timeline(at, absl::StrCat("cell ", cell + 1, ": ", line));
      };
    }
    other.application = [&options, &first, cell](uint32_t number, const std::vector<const v1::Operation*>&) {
      return options.application_elsewhere(cell, first.ApplicationOf(number));
    };
    const v1::Plan& derived = plans.emplace_back(PlanOfCell(plan, cell));
    runs.emplace_back(derived, derived, other, group, &first);
  }
  return first.Execute();
}

}  // namespace

RunResult RunPlan(const v1::Plan& plan, const RunOptions& options) {
  absl::Status status = ValidatePlan(plan);
  if (plan.program_size() > 0 && options.programs == nullptr) {
    status.Update(absl::InvalidArgumentError("program: this simulator has no programs; run the plan with 'bramah sim'"));
  }
  if (!status.ok()) {
    RunResult result;
    result.verdict = Verdict::kInconclusive;
    result.note = std::string(status.message());
    return result;
  }
  const v1::Plan expanded = Expand(plan);
  const ScopedCheckHandler handler;
  CellGroup<Run> group(options.proceed);
  if (plan.other_cells() == 0) return Run(expanded, plan, options, group).Execute();
  return RunCells(expanded, plan, options, group);
}

void CheckRepeatable(const v1::Plan& plan, const RunOptions& options, RunResult& result) {
  const bool ignored = std::find(options.ignored.begin(), options.ignored.end(), "trace.repeatable") != options.ignored.end();
  if (ignored) return;
  RunOptions silent = options;
  silent.timeline = nullptr;
  silent.trace = nullptr;
  silent.observers.clear();
  const RunResult again = RunPlan(plan, silent);
  if (again.trace_hash == result.trace_hash && again.events == result.events) return;
  result.verdict = Verdict::kViolation;
  result.violations.push_back({"trace.repeatable", result.simulated,
                               absl::StrCat("the same plan had ", result.events, " events the first time and ", again.events,
                                            " the second, and a different trace hash")});
}

}  // namespace bramah::sim
