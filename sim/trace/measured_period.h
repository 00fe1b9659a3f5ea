// MeasuredPeriod: the part of a run that its measures cover. The founding of the cell lies before that period. The fault-free end
// of the run lies after it, because that grows with the timeouts and would distort a comparison of two settings.
#ifndef BRAMAH_SIM_TRACE_MEASURED_PERIOD_H_
#define BRAMAH_SIM_TRACE_MEASURED_PERIOD_H_

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

class MeasuredPeriod {
 public:
  MeasuredPeriod() = default;
  explicit MeasuredPeriod(const v1::Plan& plan)
      : since_(plan.measure().since_ns()),
        until_(plan.measure().until_ns() == 0 ? plan.duration_ns() : plan.measure().until_ns()) {}

  // Moves the beginning to `at`, when the cell first serves, if that lies within the period. Returns whether it did; what was
  // measured before is then void. A cell that serves too late leaves the period as the plan has it, as one long outage.
  bool BeginAtFirstService(Time at) {
    if (at <= since_ || at >= until_) return false;
    since_ = at;
    return true;
  }

  // Both are simulated real time, and belong to the period.
  Time since() const { return since_; }
  Time until() const { return until_; }
  bool Covers(Time at) const { return at >= since_ && at <= until_; }

 private:
  Time since_ = 0;
  Time until_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_MEASURED_PERIOD_H_
