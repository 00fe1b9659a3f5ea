// Triggers: counts the steps, events, probes, messages and marks that faults and operations wait for. Each trigger fires at most
// once.
#ifndef BRAMAH_SIM_WORLD_TRIGGERS_H_
#define BRAMAH_SIM_WORLD_TRIGGERS_H_

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>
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

  // A step of a service's process, or else a mark that it passes.
  struct ServiceSign {
    bool step = false;
    std::string_view mark = {};
  };

  // REQUIRES: `on` is valid and outlives this object.
  void Add(const v1::Trigger& on, const Happening& what);
  bool empty() const { return waiting_.empty(); }
  // Counts one step of `process`, or only `probes` if `effects` is null. Returns the triggers that fire: those on events, then on
  // the step, on messages and on probes.
  std::vector<Fired> Count(Time now, const std::string& process, const Effects* effects, const Probes& probes);
  std::vector<Fired> Count(Time now, const std::string& process, const ServiceSign& sign);

 private:
  using Sign = std::variant<std::monostate, CoreEvent::Kind, MessageKind, ProbeId, std::string_view>;  // the first: any step
  struct Waiting {
    const v1::Trigger* on = nullptr;
    Sign sign;
    uint32_t left = 0;  // occurrences until it fires
    Happening what;
  };

  // Counts one occurrence for `waiting`, and adds it to `fired` if that was the last.
  static void CountFor(Waiting& waiting, Time now, const std::string& process, std::vector<Fired>& fired);
  void ForgetFired();

  std::vector<Waiting> waiting_;
  std::bitset<256> awaited_events_;  // by kind; most events are of no trigger
  bool only_events_ = true;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_TRIGGERS_H_
