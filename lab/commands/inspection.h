// The options of `sim replay` that look inside a run. --until stops the run at a step or a time, --state prints the state of
// processes there, and --break stops in a debugger just before a step. A step is one input to one process; steps count from 1.
#ifndef BRAMAH_LAB_COMMANDS_INSPECTION_H_
#define BRAMAH_LAB_COMMANDS_INSPECTION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lab/commands/sim_common.h"

namespace bramah::lab {

struct InspectArgs {
  // Returns whether --until or --break names a point of the run.
  bool NamesPoint() const { return step != 0 || time != kNever || break_step != 0; }
  // Returns whether any of the three options was given.
  bool IsSet() const { return NamesPoint() || !state.empty(); }

  uint64_t step = 0;               // --until STEP: the run stops after this step. 0 if it was not given.
  Time time = kNever;              // --until TIME: the run stops after everything up to this time.
  std::vector<std::string> state;  // --state: names such as "r1", "c*", "master" or "all".
  uint64_t break_step = 0;         // --break: the debugger stops before this step. 0 if it was not given.
};

// Adds --until, --state and --break to `verb`. None of them can be combined with one of `others`. `args` must outlive parsing.
void AddInspectFlags(CLI::App& verb, InspectArgs& args, const std::vector<CLI::Option*>& others);

// Runs `plan` with `options` as far as `args` say, prints what they ask for, and returns the exit code: 1 after a violation, and
// 64 for an unknown process or a point after the end of the run. With --break and no debugger, it executes this program in gdb.
int Inspect(const Context& context, const SimArgs& sim, const InspectArgs& args, const v1::Plan& plan, sim::RunOptions options);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_INSPECTION_H_
