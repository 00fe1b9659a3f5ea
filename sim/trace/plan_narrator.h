// PlanNarrator: the lines of a timeline that repeat the plan: its clocks and unusual settings, the operations of a small plan,
// and the moment at which each expected probe is first reached. Narrator tells of the faults.
#ifndef BRAMAH_SIM_TRACE_PLAN_NARRATOR_H_
#define BRAMAH_SIM_TRACE_PLAN_NARRATOR_H_

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/trace/narrator.h"

namespace bramah::sim {

// Whether `plan` is shrunk, or so short that a reader wants to see each item. REQUIRES: it is expanded.
bool IsSmall(const v1::Plan& plan);
// Whether a line of a timeline stands for an item of the plan, faults included.
bool IsPlanItem(std::string_view line);

class PlanNarrator : public Observer {
 public:
  explicit PlanNarrator(Narrator::Tell tell) : tell_(std::move(tell)) {}

  void Attached(const World& world) override;
  void Due(Time at, ProcessId process, const v1::Operation& operation, bool running) override;
  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects&) override;
  void Requested(Time at, const ResourceRequest&, bool) override { TellProbes(at, ""); }

 private:
  void TellProbes(Time at, const std::string& where);

  Narrator::Tell tell_;
  const World* world_ = nullptr;
  std::vector<ProbeId> expected_;  // and not yet reached
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_PLAN_NARRATOR_H_
