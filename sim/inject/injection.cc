#include "sim/inject/injection.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/plan/meanings.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

class InjectionLister : public Observer {
 public:
  explicit InjectionLister(std::vector<Injection>* list) : list_(list) {}

  void Attached(const World& world) override { world_ = &world; }
  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects&) override { AddStep(at, process); }
  void ServiceStepped(Time at, ProcessId process, const ServiceStep& step) override {
    if (!world_->plan().service_steps()) return;
    const size_t first = list_->size();
    AddStep(at, process);
    if (step.effects.empty()) return;
    // A response that leaves too early does its harm only if the crash lets it leave.
    for (size_t i = first, end = list_->size(); i < end; ++i) {
      Injection later = (*list_)[i];
      later.after_effects = true;
      if (later.fault == StepFault::kCrash || later.fault == StepFault::kPowerLoss) list_->push_back(later);
    }
  }

 private:
  void AddStep(Time at, ProcessId process) {
    if (at >= world_->plan().duration_ns() || world_->IsStranger(process)) return;
    const uint32_t step = ++steps_[process];
    for (size_t number = 0; number < kStepFaultNames.size(); ++number) {
      const auto fault = static_cast<StepFault>(number);
      if (fault >= StepFault::kIsolate && world_->processes() == 1) break;  // there is no link
      const bool has_files = world_->IsReplica(process) || !world_->DiskOf(process).List().empty();
      if (fault != StepFault::kPowerLoss || has_files) list_->push_back({fault, world_->NameOf(process), step, at});
    }
  }

  std::vector<Injection>* list_;
  const World* world_ = nullptr;
  std::map<ProcessId, uint32_t> steps_;
};

// Whether the last fault of a plan is in force from `from` to `until`.
class LastFaultWatch : public Observer {
 public:
  LastFaultWatch(Time from, Time until) : from_(from), until_(until) {}

  void Attached(const World& world) override { last_ = static_cast<uint32_t>(world.plan().fault_size() - 1); }
  void Struck(Time at, const Strike& strike) override {
    struck_ = struck_ || (strike.number == last_ && strike.skipped.empty() && at == from_);
    calmed_ = calmed_ || (strike.fault->kind() == v1::Fault::CALM && at < until_ && at + strike.fault->for_ns() >= from_);
  }
  // Empty if it is.
  std::string WhyNot() const {
    if (calmed_) return "a CALM of the plan overlaps the fault";
    return struck_ ? "" : "the fault did not strike at its step";
  }

 private:
  Time from_;
  Time until_;
  uint32_t last_ = 0;
  bool struck_ = false;
  bool calmed_ = false;
};

// Gives a length to the faults that last until the plan's duration. One with a trigger gets the longest that it could have had.
void LimitOwnFaults(v1::Plan& plan) {
  for (v1::Fault& fault : *plan.mutable_fault()) {
    const bool crash = fault.kind() == v1::Fault::CRASH_PROCESS || fault.kind() == v1::Fault::CRASH_MACHINE;
    const Duration left = plan.duration_ns() - (fault.has_on() ? fault.on().since_ns() + fault.on().after_ns() : fault.at_ns());
    const bool outlasts = fault.for_ns() == 0 || fault.for_ns() > left;
    if ((crash || MeaningOf(fault.kind()).lasts) && outlasts && left > 0) fault.set_for_ns(left);
  }
}

// The other expectations describe the run without the added fault.
void KeepOnlyBoundsOnOutages(v1::Plan& plan) {
  auto& expects = *plan.mutable_expect();
  const auto is_other = [](const v1::Expectation& expect) { return expect.outage_max_ns() == 0; };
  expects.erase(std::remove_if(expects.begin(), expects.end(), is_other), expects.end());
  for (v1::Operation& operation : *plan.mutable_operation()) {
    operation.clear_expect();
    operation.clear_expect_value();
  }
}

v1::Fault::Kind PlannedKind(StepFault fault) {
  if (fault == StepFault::kCrash) return v1::Fault::CRASH_PROCESS;
  if (fault == StepFault::kPowerLoss) return v1::Fault::CRASH_MACHINE;
  return fault == StepFault::kPause ? v1::Fault::PAUSE : v1::Fault::CUT;
}

}  // namespace

std::string Injection::Text() const {
  return absl::StrCat(fault_name(), after_effects ? " after step " : " at step ", step, " of ", process, " (", TimeText(at), ")");
}

Baseline RunBaseline(const v1::Plan& plan, RunOptions options) {
  Baseline baseline;
  InjectionLister lister(&baseline.injections);
  options.observers.push_back(&lister);
  baseline.result = RunPlan(plan, options);
  return baseline;
}

Duration SessionEndingLength(const v1::Plan& plan) {
  const Timing timing = TimingOf(plan);
  return 2 * std::max<Duration>(timing.lease, plan.knobs().chosen_lease_ns()) + 10 * timing.election_min;
}

v1::Plan WithInjection(const v1::Plan& plan, const Injection& injection, Duration length) {
  v1::Plan changed = Expand(plan);  // workloads depend on the duration
  LimitOwnFaults(changed);
  KeepOnlyBoundsOnOutages(changed);
  changed.clear_expect_checker();
  changed.clear_trace_hash();
  changed.set_comment(injection.Text());
  changed.set_duration_ns(std::max<Duration>(plan.duration_ns(), injection.at + length));
  v1::Fault& fault = *changed.add_fault();
  fault.set_kind(PlannedKind(injection.fault));
  fault.set_for_ns(length);
  fault.set_between_effects(!injection.after_effects);
  fault.mutable_on()->set_step(true);
  fault.mutable_on()->set_process(injection.process);
  fault.mutable_on()->set_ordinal(injection.step);
  if (fault.kind() != v1::Fault::CUT) return changed;
  auto& others = injection.fault == StepFault::kCutIn ? *fault.mutable_from() : *fault.mutable_to();
  others.Add("r*");
  if (plan.clients() > 0) others.Add("c*");
  fault.set_both_ways(injection.fault == StepFault::kIsolate);
  return changed;
}

RunResult RunInjection(const v1::Plan& plan, const Injection& injection, Duration length, RunOptions options) {
  LastFaultWatch watch(injection.at, injection.at + length);
  options.observers.push_back(&watch);
  RunResult result = RunPlan(WithInjection(plan, injection, length), options);
  if (result.verdict == Verdict::kOk && !watch.WhyNot().empty()) {
    result.verdict = Verdict::kInconclusive;
    result.note = watch.WhyNot();
  }
  return result;
}

}  // namespace bramah::sim
