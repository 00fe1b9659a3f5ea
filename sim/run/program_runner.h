// ProgramRunner: connects the cells of a run with its programs.
#ifndef BRAMAH_SIM_RUN_PROGRAM_RUNNER_H_
#define BRAMAH_SIM_RUN_PROGRAM_RUNNER_H_

#include <functional>
#include <memory>
#include <string>

#include "sim/check/applied_entry.h"
#include "sim/run/programs.h"
#include "sim/run/run.h"

namespace bramah::sim {

class ProgramRunner {
 public:
  // `plan` and `reporter` outlive this object. REQUIRES: options.programs is set.
  ProgramRunner(const v1::Plan& plan, const RunOptions& options, Reporter* reporter, std::function<Time()> now);

  // For the world of `cell`, which has `plan`. A client without a program carries out its operations.
  MakeApplication ApplicationsOf(uint32_t cell, const v1::Plan& plan);
  // `cell` has reached this state, through `command` unless that is empty.
  void Observe(uint32_t cell, const cell::Cell& state, const v1::Command& command);

 private:
  ProgramWorld world_;
  std::unique_ptr<Programs> programs_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_PROGRAM_RUNNER_H_
