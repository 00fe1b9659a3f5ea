#include "lab/programs/guard_checker.h"

#include "lab/programs/program.h"

namespace bramah::programs {

void GuardChecker::CheckCommandMayRun(Duration left, bool keepalive_overdue, Duration look_every) const {
  const Duration needed = keepalive_overdue ? look_every : 0;
  Expect(world_, "library.guard", left > needed, holder_.client() + " lets its command run beyond its lease");
}

void GuardChecker::AwaitWarning(absl::Duration notice) {
  notice_ = notice;
  warned_ = false;
  was_overdue_ = false;
}

void GuardChecker::CheckWarning() {
  const bool due = !warned_ && certain_for_() <= notice_;
  Expect(world_, "library.guard", due, holder_.client() + " is warned of its lock too early, or twice");
  warned_ = true;
}

void GuardChecker::CheckWarningIsNotOverdue() {
  const bool overdue = !warned_ && certain_for_() <= notice_;
  Expect(world_, "library.guard", !was_overdue_ || !overdue, holder_.client() + " is not warned of its lock");
  was_overdue_ = overdue;
}

}  // namespace bramah::programs
