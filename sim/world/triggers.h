// Triggers: counts the steps, events, probes and messages that faults and operations wait for. Each trigger fires at most once.
#ifndef BRAMAH_SIM_WORLD_TRIGGERS_H_
#define BRAMAH_SIM_WORLD_TRIGGERS_H_

#include <bitset>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/api/effects.h"
#include "core/base/probe.h"
#include "sim/plan/plan.pb.h"
#include "sim/world/event_queue.h"

namespace bramah::sim {

class Triggers {
 public:
  struct Fired {
    Happening what;
    Duration after = 0;
  };

  // REQUIRES: `on` is valid and outlives this object.
  void Add(const v1::Trigger& on, const Happening& what);
  bool empty() const { return waiting_.empty(); }
  // Counts one step of `process`, or only `probes` if `effects` is null. Returns the triggers that fire: those on events, then on
  // the step, on messages and on probes.
  std::vector<Fired> Count(Time now, const std::string& process, const Effects* effects, const Probes& probes);

 private:
  using Sign = std::variant<std::monostate, CoreEvent::Kind, MessageKind, ProbeId>;  // the first: any step
  struct Waiting {
    const v1::Trigger* on = nullptr;
    Sign sign;
    uint32_t left = 0;  // occurrences until it fires
    Happening what;
  };

  std::vector<Waiting> waiting_;
  std::bitset<256> awaited_events_;  // by kind; most events are of no trigger
  bool only_events_ = true;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_TRIGGERS_H_
