#include "sim/inject/injection.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

class InjectionLister : public Observer {
 public:
  explicit InjectionLister(std::vector<Injection>* list) : list_(list) {}

  void Attached(const World& world) override { world_ = &world; }
  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects&) override {
    if (at >= world_->plan().duration_ns() || world_->IsStranger(process)) return;
    const uint32_t step = ++steps_[process];
    for (size_t number = 0; number < kStepFaultNames.size(); ++number) {
      const auto fault = static_cast<StepFault>(number);
      if (fault != StepFault::kPowerLoss || world_->IsReplica(process))
        list_->push_back({fault, world_->NameOf(process), step, at});
    }
  }

 private:
  std::vector<Injection>* list_;
  const World* world_ = nullptr;
  std::map<ProcessId, uint32_t> steps_;
};

// When the last fault of the plan has struck.
class LastFaultWatch : public Observer {
 public:
  void Attached(const World& world) override { last_ = static_cast<uint32_t>(world.plan().fault_size() - 1); }
  void Struck(Time at, const Strike& strike) override {
    if (strike.number == last_ && strike.skipped.empty()) struck_at_ = at;
  }
  Time struck_at() const { return struck_at_; }

 private:
  uint32_t last_ = 0;
  Time struck_at_ = kNever;
};

v1::Fault::Kind PlannedKind(StepFault fault) {
  if (fault == StepFault::kCrash) return v1::Fault::CRASH_PROCESS;
  if (fault == StepFault::kPowerLoss) return v1::Fault::CRASH_MACHINE;
  return fault == StepFault::kPause ? v1::Fault::PAUSE : v1::Fault::CUT;
}

}  // namespace

std::string Injection::Text() const {
  return absl::StrCat(fault_name(), " at step ", step, " of ", process, " (", TimeText(at), ")");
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
  changed.clear_expect();
  changed.clear_expect_checker();
  changed.clear_trace_hash();
  changed.set_comment(injection.Text());
  changed.set_duration_ns(std::max<Duration>(plan.duration_ns(), injection.at + length));
  v1::Fault& fault = *changed.add_fault();
  fault.set_kind(PlannedKind(injection.fault));
  fault.set_for_ns(length);
  fault.set_between_effects(true);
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
  LastFaultWatch watch;
  options.observers.push_back(&watch);
  RunResult result = RunPlan(WithInjection(plan, injection, length), options);
  if (result.verdict == Verdict::kOk && watch.struck_at() != injection.at) {
    result.verdict = Verdict::kInconclusive;
    result.note = "the fault did not strike at its step, as happens within a CALM";
  }
  return result;
}

}  // namespace bramah::sim
