// DrawnValues: what each operation of a workload draws for itself, beside its time and its path.
#ifndef BRAMAH_SIM_PLAN_DRAWN_VALUES_H_
#define BRAMAH_SIM_PLAN_DRAWN_VALUES_H_

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"
#include "sim/plan/streams.h"

namespace bramah::sim {

struct DrawnValues {
  // Returns the upper limits that a v1::Workload states, or a loop that draws its rounds.
  template <class Limits>
  static DrawnValues LimitsOf(const Limits& limits) {
    return {limits.hold_ns(), limits.lock_delay_ns(), limits.patience_ns(), limits.fenced()};
  }

  // Returns values up to these. Half of the operations have no lock-delay, half have no patience, and half are not fenced.
  DrawnValues Draw(Dice& dice) const {
    constexpr uint64_t kHalf = 500'000;
    DrawnValues drawn;
    drawn.hold = dice.In(0, hold);
    if (lock_delay > 0 && dice.Hit(kHalf)) drawn.lock_delay = dice.In(1, lock_delay);
    if (fenced) drawn.fenced = dice.Hit(kHalf);
    if (patience > 0 && dice.Hit(kHalf)) drawn.patience = dice.In(1, patience);
    return drawn;
  }

  void WriteTo(v1::Operation& operation) const {
    operation.set_hold_ns(hold);
    operation.set_lock_delay_ns(lock_delay);
    operation.set_patience_ns(patience);
    operation.set_fenced(fenced);
  }

  Duration hold = 0;
  Duration lock_delay = 0;
  Duration patience = 0;
  bool fenced = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_DRAWN_VALUES_H_
