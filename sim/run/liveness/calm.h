// Calm: judges a stretch of a run in which no fault is in force. The cell has to settle by itself: after few elections it has a
// leader who stays.
#ifndef BRAMAH_SIM_RUN_LIVENESS_CALM_H_
#define BRAMAH_SIM_RUN_LIVENESS_CALM_H_

#include <optional>

#include "absl/types/span.h"
#include "core/api/event.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Calm {
 public:
  // Faults were lifted at `from` and may be back at `until`; kNever: they never are. `plan` outlives the calm.
  Calm(const v1::Plan& plan, Time from, Time until);

  // What a replica told of in a step; returns what is wrong with it.
  std::optional<Obstacle> Happened(Time at, absl::Span<const CoreEvent> events);
  // When to look next; kNever: not again.
  Time due() const { return due_; }
  // What is wrong at due().
  std::optional<Obstacle> Look(const World& world);

 private:
  void AwaitLeaderUntil(Time at);

  const v1::Plan& plan_;
  Time settled_;  // by then there is a leader who stays
  Time until_;
  Time due_;
  uint32_t elections_ = 0;
  uint32_t asked_for_ = 0;  // elections that a leader asked for
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_CALM_H_
