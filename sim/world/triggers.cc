#include "sim/world/triggers.h"

#include <algorithm>

#include "sim/plan/trigger_names.h"

namespace bramah::sim {

void Triggers::Add(const v1::Trigger& on, const Happening& what) {
  Sign sign;
  if (const auto event = EventNamed(on.event())) {
    sign = *event;
    awaited_events_.set(*event);
  }
  if (const auto message = MessageNamed(on.message())) sign = *message;
  if (const auto probe = ProbeNamed(on.probe())) sign = *probe;
  if (!on.mark().empty()) sign = std::string_view(on.mark());
  only_events_ = only_events_ && (!on.event().empty() || !on.mark().empty());
  waiting_.push_back({&on, sign, std::max<uint32_t>(1, on.ordinal()), what});
}

void Triggers::CountFor(Waiting& waiting, Time now, const std::string& process, std::vector<Fired>& fired) {
  const v1::Trigger& on = *waiting.on;
  if (waiting.left == 0 || now < on.since_ns()) return;
  const bool any_replica = on.process() == "r*";  // Only PlanOfCell writes this.
  const bool matches = any_replica ? process.starts_with('r') : on.process().empty() || on.process() == process;
  if (!matches) return;
  --waiting.left;
  if (waiting.left == 0) fired.push_back({waiting.what, on.after_ns()});
}

void Triggers::ForgetFired() {
  std::erase_if(waiting_, [](const Waiting& waiting) { return waiting.left == 0; });
}

std::vector<Triggers::Fired> Triggers::Count(Time now, const std::string& process, const ServiceSign& sign) {
  const Sign passed = sign.step ? Sign() : Sign(sign.mark);
  std::vector<Fired> fired;
  for (Waiting& waiting : waiting_) {
    if (waiting.sign == passed) CountFor(waiting, now, process, fired);
  }
  if (!fired.empty()) ForgetFired();
  return fired;
}

std::vector<Triggers::Fired> Triggers::Count(Time now, const std::string& process, const Effects* effects, const Probes& probes) {
  std::vector<Fired> fired;
  const auto count = [&](Waiting& waiting) { CountFor(waiting, now, process, fired); };
  const auto count_all = [&](const Sign& sign) {
    for (Waiting& waiting : waiting_) {
      if (waiting.sign == sign) count(waiting);
    }
  };
  if (effects != nullptr) {
    for (const CoreEvent& event : effects->events()) {
      if (awaited_events_[event.kind]) count_all(event.kind);
    }
  }
  if (effects != nullptr && !only_events_) {
    count_all(std::monostate());
    for (const Effects::Ref ref : effects->ops()) {
      if (ref.op == Effects::Op::kSend) count_all(effects->send(ref).kind);
    }
  }
  if (!only_events_) {
    for (Waiting& waiting : waiting_) {
      const ProbeId* const probe = std::get_if<ProbeId>(&waiting.sign);
      if (probe != nullptr && probes.Reached(*probe)) count(waiting);
    }
  }
  if (!fired.empty()) ForgetFired();
  return fired;
}

}  // namespace bramah::sim
