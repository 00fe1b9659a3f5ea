// Outcome: collects the figures of a run for its result.
#ifndef BRAMAH_SIM_RUN_OUTCOME_H_
#define BRAMAH_SIM_RUN_OUTCOME_H_

#include <cstdint>

#include "sim/run/run.h"
#include "sim/world/observer.h"

namespace bramah::sim {

class Outcome : public Observer {
 public:
  // Both outlive it.
  Outcome(const v1::Plan& plan, const RunOptions& options) : plan_(plan), options_(options) {}
  void Struck(Time, const Strike& strike) override;
  void Halted(Time, ProcessId, const Effects::HaltOp& halt) override;
  // Completes a result that has its verdict.
  void Finish(RunResult& result);

 private:
  [[maybe_unused]] const v1::Plan& plan_;
  [[maybe_unused]] const RunOptions& options_;
  uint64_t faults_struck_ = 0;
  uint64_t halts_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_OUTCOME_H_
