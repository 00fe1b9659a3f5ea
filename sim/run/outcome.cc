#include "sim/run/outcome.h"

namespace bramah::sim {

void Outcome::Struck(Time, const Strike& strike) {
  if (strike.skipped.empty()) faults_struck_ |= uint64_t{1} << strike.fault->kind();
}

void Outcome::Halted(Time, ProcessId, const Effects::HaltOp& halt) {
  if (halt.why != HaltReason::kDiskFailure) halts_ |= uint64_t{1} << static_cast<int>(halt.why);
}

void Outcome::Finish(RunResult& result) {
  result.faults_struck = faults_struck_;
  result.halts = halts_;
}

}  // namespace bramah::sim
