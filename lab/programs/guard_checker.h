// GuardChecker: judges whether a program that runs a command under a lock, as `bramah lock` does, can stop the command in time.
//
// The promise is library.guard: the command is dead before another one gets its lock. The shortest run that would break it: the
// holder is cut off from the cell, its lease ends, and its command still runs. The guard is guard::Job, which decides at
// each periodic poll, called a look, whether to stop the command. A command without a guard relies on Lock::WarnBefore instead,
// so that warning has to come once, and neither early nor late.
//
// A warning may be overdue at one check, because after a pause the timer of the check may fire before that of the warning.
// CheckGrant in holders.h checks the other side of the promise, when the next holder gets the lock.
#ifndef BRAMAH_LAB_PROGRAMS_GUARD_CHECKER_H_
#define BRAMAH_LAB_PROGRAMS_GUARD_CHECKER_H_

#include <functional>
#include <utility>

#include "absl/time/time.h"
#include "sim/run/programs.h"

namespace bramah::programs {

class GuardChecker {
 public:
  // `world` and `holder`, which is the program to judge, outlive the checker. `certain_for` returns Lock::certain_for of the
  // holder's present lock, and is called only while a warning is awaited.
  GuardChecker(const sim::ProgramWorld& world, const v1::Program& holder, std::function<absl::Duration()> certain_for)
      : world_(world), holder_(holder), certain_for_(std::move(certain_for)) {}

  // Judges the guard's decision to let the command run until its next look, which is `look_every` from now. The lock is certain
  // for `left`. If the response to a KeepAlive is overdue, that time has to last beyond the next look.
  void CheckCommandMayRun(Duration left, bool keepalive_overdue, Duration look_every) const;

  // Records that the holder of a new lock asks for a warning when the lock is certain for no more than `notice`.
  void AwaitWarning(absl::Duration notice);
  // Judges the arrival of the warning.
  void CheckWarning();
  // Reports a warning that is overdue at two calls in a row. The holder calls this function periodically.
  void CheckWarningIsNotOverdue();

 private:
  const sim::ProgramWorld& world_;
  const v1::Program& holder_;
  const std::function<absl::Duration()> certain_for_;
  absl::Duration notice_;     // The argument of the latest AwaitWarning.
  bool warned_ = false;       // Whether the warning has arrived since then.
  bool was_overdue_ = false;  // Whether the previous CheckWarningIsNotOverdue found the warning overdue.
};

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_GUARD_CHECKER_H_
