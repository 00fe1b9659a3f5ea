// Finds the first step at which two traces differ. Headers, step numbers, the mark of the last step, the order of keys and
// spacing are not compared.
#ifndef BRAMAH_SIM_DIFF_TRACE_DIFF_H_
#define BRAMAH_SIM_DIFF_TRACE_DIFF_H_

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/diff/recent_steps.h"
#include "sim/diff/trace_reader.h"

namespace bramah::sim {

struct TraceDiff {
  // What one trace has after the equal steps.
  struct Side {
    // The next step. None if the trace ends before it; its reader then says why.
    std::optional<TracedStep> step;
    // The chain of causes of that step, the nearest first.
    std::vector<StepCause> causes;
    // The text of the step's `part`, from a little before the first character that differs.
    std::string excerpt;
  };

  // The number of steps at the beginning that both traces share.
  uint64_t equal_steps = 0;
  std::array<Side, 2> sides;
  // If both sides have a step: the first part in which the steps differ. "process", "input", "time", or "effect N" with N from 1.
  std::string part;
  // If both sides have a step: the position of the first character that differs in the excerpts, from 0.
  size_t column = 0;

  // Returns whether both traces end after the equal steps, for whatever reason.
  bool equal() const { return !sides[0].step.has_value() && !sides[1].step.has_value(); }
};

// Reads both traces until they differ or one ends. It keeps the latest 32 MiB of the equal lines, in which it looks for causes.
// `progress` may be null, and is called after each equal step with their number.
TraceDiff DiffTraces(TraceReader& a, TraceReader& b, const std::function<void(uint64_t steps)>& progress = nullptr);

// Returns a time such as "0.153021389s". Two runs often differ by less than the millisecond that TimeText shows.
std::string ExactTimeText(Time at);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_DIFF_TRACE_DIFF_H_
