#include "sim/run/run.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/problem.h"
#include "core/base/time_text.h"
#include "core/wire/relay.h"
#include "sim/base/check_handler.h"
#include "sim/base/stream.h"
#include "sim/causes/cause_checkers.h"
#include "sim/check/checker_ids.h"
#include "sim/check/checkers.h"
#include "sim/plan/plan.h"
#include "sim/rules/lease_checkers.h"
#include "sim/run/cell_group.h"
#include "sim/run/checks/address_checker.h"
#include "sim/run/checks/foreign_cell.h"
#include "sim/run/checks/operator_checkers.h"
#include "sim/run/checks/zookeeper_clients.h"
#include "sim/run/grants.h"
#include "sim/run/liveness/phase.h"
#include "sim/run/nodes.h"
#include "sim/run/operator.h"
#include "sim/run/outcome.h"
#include "sim/run/program_runner.h"
#include "sim/run/spare_disk.h"
#include "sim/trace/event_text.h"
#include "sim/trace/narrator.h"
#include "sim/trace/plan_narrator.h"
#include "sim/trace/trace.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

CheckContext ContextOf(const v1::Plan& plan, const std::vector<LocalClock>& clocks, const RunOptions& options) {
  CheckContext context;
  context.replicas = plan.replicas();
  context.clients = plan.clients();
  context.replica_clocks.assign(clocks.begin(), clocks.begin() + plan.replicas());
  context.client_clocks.assign(clocks.begin() + plan.replicas(), clocks.end());
  context.rho_ppm = TimingOf(plan).rho_ppm;
  context.chosen_lease = plan.knobs().chosen_lease_ns();
  context.entries_apart = plan.clocks_lie();
  context.synced_late = plan.knobs().durability() != v1::Knobs::ALWAYS && !plan.held_to_always();
  context.has_operators = plan.operators() > 0;
  context.paranoid = options.paranoid;
  context.ignored = options.ignored;
  context.refused_excuses = options.refused_excuses;
  return context;
}

std::string_view CheckerOfHalt(HaltReason why) {
  switch (why) {
    case HaltReason::kCorruptLog:
    case HaltReason::kCorruptVote:
    case HaltReason::kCorruptSnapshot:
    case HaltReason::kForeignDirectory:
    case HaltReason::kIncompleteFormat: return "cause.halt/corruption";
    case HaltReason::kLostPromise: return "cause.halt/lost_promise";
    default: return "cause.halt";
  }
}

// Passes what happens on to the checkers and the trace.
class Run : public Observer, public EntryObserver {
 public:
  // Adds itself to `group`. `first`: of that group, unless this is it.
  Run(const v1::Plan& plan, const RunOptions& options, CellGroup<Run>& group, Run* first = nullptr)
      : plan_(plan),
        options_(options),
        group_(group),
        nodes_(plan),
        checkers_(ContextOf(plan, MakeClocks(plan), options)),
        grants_(plan, checkers_.reporter()),
        operator_checkers_(plan, nodes_, checkers_, grants_, options.timeline),
        number_(first == nullptr ? 0 : static_cast<uint32_t>(group.others().size()) + 1),
        programs_(first == nullptr ? MakePrograms() : first->programs_),
        world_(
            plan, [this](ProcessId process) { return MakeNode(process); }, this,
            programs_ == nullptr ? options.application : programs_->ApplicationsOf(number_, plan)),
        operator_(plan, world_, nodes_, operator_checkers_),
        zookeeper_(plan, world_, checkers_.reporter(), &grants_, options.timeline_has_calls || !options.observers.empty()),
        liveness_(world_, operator_, grants_, checkers_.reporter(), [this](Time until) { return AdvanceTo(until); }),
        outcome_(plan, options) {
    if (options.judge_beliefs) checkers_.reporter()->Except(Excuse::kClockBeyondBound, "lock.two_believers");
    observers_.push_back(MakeRuleCheckers(world_, checkers_.reporter()));
    observers_.push_back(MakeCauseCheckers(world_, this, checkers_.reporter()));
    const auto moves = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::MOVE; };
    if (plan.seed_list() || plan.strangers_come_later() || std::any_of(plan.fault().begin(), plan.fault().end(), moves)) {
      observers_.push_back(std::make_unique<AddressChecker>(world_, nodes_, checkers_.reporter()));
    }
    if (world_.processes_with_strangers() > world_.processes()) {
      observers_.push_back(std::make_unique<ForeignCell>(world_, checkers_.reporter()));
    }
    for (const auto& observer : observers_) world_.AddObserver(observer.get());
    world_.AddObserver(&liveness_);
    world_.AddObserver(&outcome_);
    world_.SpareDisksIf([this](ProcessId process) { return CanSpareDisk(world_, process); });
    world_.OperateWith([this](const v1::Fault& fault, ProcessId replica) { operator_.Act(fault, replica); },
                       [this](const v1::Fault& fault, ProcessId replica) { return operator_.WhyNot(fault, replica); });
    if (options.timeline != nullptr) {
      world_.AddObserver(&narrator_.emplace(options.timeline, options.timeline_has_calls));
      world_.AddObserver(observers_.emplace_back(std::make_unique<PlanNarrator>(options.timeline)).get());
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
    if (!world_.Advance(due)) liveness_.Look();
  }
  void GrantWishes(Time now) { world_.GrantAllWishes(now); }
  void SkipTo(Time until) { world_.Advance(until); }
  Checkers& checkers() { return checkers_; }

  void BeforeEntry(const AppliedEntry& entry, const cell::Cell& cell) override { checkers_.BeforeEntry(entry, cell); }
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) override {
    checkers_.AfterEntry(entry, cell);
    if (programs_ != nullptr && entry.event.effect) programs_->Observe(number_, cell, entry.event.session);
  }

  void Booted(Time at, ProcessId process) override {
    if (world_.IsReplica(process)) checkers_.ReplicaBooted(at, ReplicaId(process + 1));
    operator_checkers_.Booted(at, process);
  }
  void Crashed(Time at, ProcessId process, bool machine) override {
    if (world_.IsReplica(process)) checkers_.ReplicaCrashed(at, ReplicaId(process + 1), machine);
    if (!IsClient(process)) return operator_checkers_.Crashed(process);
    zookeeper_.checker().Stopped(ClientNumber(process));
    checkers_.ClientStopped(at, ClientNumber(process));
    grants_.ReliesOnFork(at, ClientNumber(process), /*relies=*/false);
  }
  void DiskLost(Time at, ProcessId process) override {
    grants_.DiskLost(at, process);
    if (world_.IsReplica(process)) checkers_.DiskLost(ReplicaId(process + 1));
  }
  void Stepping(ProcessId process, const Node& node, const Input& input) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    if (IsClient(process)) {
      ClientStepped(at, ClientNumber(process), static_cast<const ClientNode&>(node), input, effects);
    } else if (world_.IsReplica(process)) {
      ServerStepped(at, process, static_cast<const ServerNode&>(node).view(), effects);
    }
    if (options_.trace != nullptr) options_.trace(TraceLine(at, world_.NameOf(process), input, effects));
  }
  void Delivered(Time at, ProcessId from, ProcessId to, const Message& message) override {
    operator_checkers_.Delivered(at, from, to, message);
  }
  void DiskOperation(Time at, ProcessId process, const FileOp& op) override {
    if (world_.IsReplica(process)) checkers_.DiskOperation(at, ReplicaId(process + 1), op);
  }
  void SyncFailed(Time, ProcessId process, FileId file) override { checkers_.SyncFailed(ReplicaId(process + 1), file); }
  void MessageLeft(Time at, ProcessId process, const Claim& claim) override {
    if (!world_.IsReplica(process)) return;
    operator_checkers_.MessageLeft(at, process, claim);
    checkers_.MessageLeft(at, ReplicaId(process + 1), claim);
  }
  void Called(Time at, ProcessId process, const Call& made, std::string_view path) override {
    checkers_.Called(at, ClientNumber(process), made, path);
  }
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override {
    checkers_.Answered(at, ClientNumber(process), call, outcome);
    operator_checkers_.Answered(at, process, outcome);
  }
  void Ordered(Time at, ProcessId process, const Application::Order& order) override {
    operator_checkers_.Ordered(at, process, order);
  }
  void Requested(Time at, const ResourceRequest& request, bool accepted) override { checkers_.Requested(at, request, accepted); }
  void ClockChanged(Time at, ProcessId process, const LocalClock& clock) override {
    grants_.ClockChanged(at, process, clock);
    if (world_.IsReplica(process)) return checkers_.ReplicaClockChanged(ReplicaId(process + 1), clock);
    checkers_.ClientClockChanged(at, ClientNumber(process), clock);
  }
  void DiskRotted(Time at, ProcessId process) override { grants_.DiskRotted(at, process); }
  void HaltedForGood(Time at, ProcessId process, HaltReason why, const std::string& detail) override {
    checkers_.reporter()->Judged("cause.halt");
    checkers_.reporter()->Report(CheckerOfHalt(why), at, detail, {Subject::Replica(process + 1)});
  }
  void Restored(Time, const cell::Cell& from) override { zookeeper_.Restored(from); }
  void Report(std::string_view checker, Time at, const std::string& message) override {
    std::string what = message;
    const std::string_view named = checker == "service.promise" ? TakeChecker(what, checker) : checker;
    checkers_.Report(named, at, what);
  }

 private:
  uint32_t ClientNumber(ProcessId process) const { return process - plan_.replicas() + 1; }
  bool IsClient(ProcessId process) const { return !world_.IsReplica(process) && !world_.IsStranger(process); }
  std::shared_ptr<ProgramRunner> MakePrograms();
  std::unique_ptr<Node> MakeNode(ProcessId process);
  void ClientStepped(Time at, uint32_t client, const ClientNode& node, const Input& input, const Effects& effects);
  void CreditOverload(ProcessId process, const Input& input);
  void ServerStepped(Time at, ProcessId process, const replica::ServerView& view, const Effects& effects);
  // Renders the line only if somebody listens.
  template <class Render>
  void Tell(Time at, Render&& render) {
    if (options_.timeline != nullptr) options_.timeline(at, render());
  }
  Time LookDue() const { return liveness_.due(); }
  // Lets things happen up to `until`; false as soon as there is a violation.
  bool AdvanceTo(Time until) {
    if (!group_.others().empty()) return group_.AdvanceAllTo(until);
    for (;;) {
      while (group_.Proceeds() && world_.Advance(std::min(until, LookDue()))) {
        if (checkers_.violation().has_value()) return false;
      }
      if (group_.stopped()) return false;
      if (LookDue() > until) return !checkers_.violation().has_value();
      liveness_.Look();
      if (checkers_.violation().has_value()) return false;
    }
  }

  bool SafetyPhase() { return AdvanceTo(plan_.duration_ns()); }
  void Lift();
  // These return false as soon as there is a violation.
  bool CheckLiveness();
  // The checks at the end of a run; false if one has reached a limit.
  bool Finish();

  const v1::Plan& plan_;
  const RunOptions& options_;
  CellGroup<Run>& group_;
  Nodes nodes_;
  Checkers checkers_;
  Grants grants_;
  OperatorCheckers operator_checkers_;
  std::optional<Narrator> narrator_;
  const uint32_t number_;                    // in its group
  std::shared_ptr<ProgramRunner> programs_;  // of the group; null if the plan has none
  World world_;
  Operator operator_;
  ZooKeeperClients zookeeper_;
  LivenessPhase liveness_;
  Outcome outcome_;
  std::vector<std::unique_ptr<Observer>> observers_;
};

std::shared_ptr<ProgramRunner> Run::MakePrograms() {
  if (plan_.program().empty()) return nullptr;
  return std::make_shared<ProgramRunner>(plan_, options_, checkers_.reporter(), [this] {
    Time now = world_.now();
    for (const Run* const other : group_.others()) now = std::max(now, other->world_.now());
    return now;
  });
}

std::unique_ptr<Node> Run::MakeNode(ProcessId process) {
  const Time superuser_until = world_.plan().superuser_until_ns();
  if (superuser_until > 0 && world_.IsReplica(process))
    nodes_.ConfigOf(process).superuser = world_.now() < superuser_until ? "c1" : "";
  const auto backed_up = [this, process](Time began, v1::Code code, const std::string& file) {
    backup::Backup saved;
    const std::optional<Problem> problem = code == v1::OK ? backup::Read(file, saved) : std::nullopt;
    if (problem.has_value()) return checkers_.Report("cell.acknowledged_writes", world_.now(), "a download " + problem->Line());
    operator_checkers_.BackedUp(world_.now(), process, began, code, code == v1::OK ? &saved : nullptr);
    if (code == v1::OK) operator_.Keep(file);
    Tell(world_.now(), [&] {
      return absl::StrCat(world_.NameOf(process), " backs up entry ", saved.meta.index.value(), ": ", v1::Code_Name(code));
    });
  };
  return nodes_.Make(process, backed_up, IsClient(process) ? zookeeper_.ConfigOf(ClientNumber(process)) : nullptr);
}

void Run::ClientStepped(Time at, uint32_t client, const ClientNode& node, const Input& input, const Effects& effects) {
  const client::ClientView& own = node.view();
  grants_.ReliesOnFork(at, client, own.state == client::SessionState::kActive && checkers_.IsOfReplacedFork(own.session));
  checkers_.AfterClientStep(at, client, own, effects);
  if (node.proxy() == nullptr) return;
  client::ClientView view;
  view.state = client::SessionState::kActive;
  view.cache = &node.proxy()->cache();
  view.cache_end = std::max<Time>(node.proxy()->cache_end(), 0);
  checkers_.AfterProxyStep(at, client, view, input, effects);
}

// A late timer counts for its wait and the next one. A reconnection counts for 2 s before and after it, if the plan has enough
// sessions for a crowd: a client has one on each port.
void Run::CreditOverload(ProcessId process, const Input& input) {
  const auto* const timer = std::get_if<TimerFired>(&input);
  if (timer != nullptr && timer->late >= TimerFired::kLateMin && world_.IsReplica(process))
    checkers_.SignOfOverload(2 * timer->late);
  if (!std::holds_alternative<ConnUp>(input) || !IsClient(process)) return;
  const uint32_t crowd = plan_.knobs().overload_crowd();
  if (2 * plan_.clients() >= (crowd == 0 ? 16 : crowd)) checkers_.SignOfOverload(4 * kSecond);
}

void Run::Stepping(ProcessId process, const Node& node, const Input& input) {
  zookeeper_.BeforeStep(world_.now());
  CreditOverload(process, input);
  const Deliver* const delivered = std::get_if<Deliver>(&input);
  if (IsClient(process) && delivered != nullptr && delivered->message.kind == MessageKind::kZkSegment) {
    const SessionId session = static_cast<const ClientNode&>(node).zookeeper_session();
    if (session && checkers_.IsOfReplacedFork(session)) grants_.ReliesOnFork(world_.now(), ClientNumber(process), true);
  }
  if (!world_.IsReplica(process)) return;
  const v1::Request* const request = delivered == nullptr ? nullptr : Unwrapped(delivered->message).As<v1::Request>();
  if (request != nullptr)
    checkers_.RequestArrived(ReplicaId(process + 1), *request, StreamOf(delivered->conn, delivered->message));
  const auto* const timer = std::get_if<TimerFired>(&input);
  const bool takes_requests = request != nullptr || (timer != nullptr && timer->timer == TimerId::kAdmission);
  if (takes_requests) checkers_.BeforeStaleReads(*node.server_view());
}

void Run::ServerStepped(Time at, ProcessId process, const replica::ServerView& view, const Effects& effects) {
  operator_checkers_.Stepped(at, process, view, effects);
  if (world_.IsOverloaded(process)) checkers_.ReplicaOverloaded(ReplicaId(process + 1));
  if (world_.step_probes().Reached(ProbeId::kExpiryPostponed)) checkers_.ExpiryPostponed(ReplicaId(process + 1), view.term);
  checkers_.AfterReplicaStep(at, ReplicaId(process + 1), view, effects);
  zookeeper_.AfterStep(view, effects);
  // The replay of entries follows only one side of a fork, and programs may read either.
  const bool serves_fork = programs_ != nullptr && operator_checkers_.forked() && view.phase == replica::Phase::kServing;
  if (serves_fork) programs_->Observe(number_, *view.cell, SessionId());
}

void Run::Lift() {
  world_.LiftFaults();
  operator_.Finish();
  operator_checkers_.Lifted();
}

bool Run::CheckLiveness() {
  Lift();
  for (Run* const other : group_.others()) other->Lift();
  for (Run* const other : group_.others()) {
    if (!other->liveness_.Check()) return false;
  }
  return liveness_.Check();
}

bool Run::Finish() {
  for (ProcessId id = 0; id < world_.replicas(); ++id) {
    if (const replica::ServerView* const view = ServerAt(world_, id)) checkers_.Recheck(world_.now(), ReplicaId(id + 1), *view);
  }
  return checkers_.Finish(world_.now());
}

RunResult Run::Execute() {
  if (options_.trace != nullptr) options_.trace(TraceHeader(plan_, options_.version));
  RunResult result;
  bool complete = true;
  try {
    if (SafetyPhase() && CheckLiveness() && !group_.stopped()) {
      complete = Finish();
      for (Run* const other : group_.others()) complete = other->Finish() && complete;
      const std::string broken = options_.judge == nullptr ? "" : options_.judge();
      if (!broken.empty()) Report("service.promise", world_.now(), broken);
    }
  } catch (const CheckFailed& failed) {
    checkers_.Report("core.check", world_.now(),
                     absl::StrCat(failed.failure.file, ":", failed.failure.line, ": ", failed.failure.condition));
  }
  if (group_.TakeViolations()) {
    const Violation& violation = *checkers_.violation();
    result.verdict = Verdict::kViolation;
    result.violations.push_back(violation);
    Tell(violation.at, [&] { return absl::StrCat("VIOLATION of ", violation.checker, ": ", ReadableText(violation.message)); });
    for (const Witness& witness : violation.witnesses)
      Tell(violation.at, [&] { return absl::StrCat("witness: at ", TimeText(witness.at), " ", ReadableText(witness.Text())); });
  } else if (group_.stopped()) {
    result.verdict = Verdict::kInconclusive;
    result.note = "the run was stopped";
  } else if (!complete) {
    result.verdict = Verdict::kInconclusive;
    result.note = "the search through the history reached its limit";
  } else if (!liveness_.unrecovered().empty()) {
    result.note = liveness_.unrecovered();
  } else if (checkers_.sums_unjudged() > 0) {
    result.note = absl::StrCat("the Adds on ", checkers_.sums_unjudged(), " names were not all checked: too many unknown outcomes");
  }
  result.trace_hash = world_.trace_hash();
  result.events = world_.events();
  result.simulated = world_.now();
  result.probes = world_.probes();
  result.cases = checkers_.reporter()->cases();
  result.excused = checkers_.reporter()->ExcusedUntil(world_.now());
  for (Run* const other : group_.others()) {
    result.trace_hash = FoldHash(result.trace_hash, other->world_.trace_hash());
    result.events += other->world_.events();
    result.cases.Add(other->checkers_.reporter()->cases());
    result.excused.AddCell(other->checkers_.reporter()->ExcusedUntil(other->world_.now()));
  }
  const auto count = [&result](Excuse excuse) { return result.excused.counts[static_cast<size_t>(excuse)]; };
  result.excuses = {static_cast<uint32_t>(count(Excuse::kUndetectableMistake).grants),
                    static_cast<uint32_t>(count(Excuse::kLossyRestore).uses)};
  outcome_.Finish(result);
  return result;
}

// Only the first cell has a trace and observers.
RunResult RunCells(const v1::Plan& plan, const RunOptions& options, CellGroup<Run>& group) {
  if (options.application_elsewhere == nullptr && plan.program().empty()) {
    RunResult result;
    result.verdict = Verdict::kInconclusive;
    result.note = "other_cells: this plan needs a service that uses several cells; run it with that service's simulator";
    return result;
  }
  std::deque<v1::Plan> plans = {PlanOfCell(plan, 0)};
  std::deque<RunOptions> others;
  Run first(plans[0], options, group);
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
    runs.emplace_back(plans.emplace_back(PlanOfCell(plan, cell)), other, group, &first);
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
  if (plan.other_cells() == 0) return Run(expanded, options, group).Execute();
  return RunCells(expanded, options, group);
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
