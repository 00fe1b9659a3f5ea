#include "lab/programs/guard_checker.h"

#include <cstdint>

#include "absl/time/time.h"
#include "gtest/gtest.h"
#include "lab/programs/holders.h"
#include "lab/programs/testing/bare_cell.h"

namespace bramah::programs {
namespace {

// At first, the lock is certain for 5 s, and the holder has asked to be warned when 2 s are left.
class GuardCheckerTest : public BareCellTest {
 protected:
  static constexpr Duration kLookEvery = 50 * kMillisecond;
  static constexpr absl::Duration kNotice = absl::Seconds(2);

  GuardCheckerTest() { checker_.AwaitWarning(kNotice); }

  void Grant(uint64_t fence) {
    CheckGrant(world_, "library.guard", program_, {.path = "/job", .fence = fence, .lock_delay = absl::ZeroDuration()}, holders_);
  }

  absl::Duration certain_for_ = absl::Seconds(5);
  GuardChecker checker_{world_, program_, [this] { return certain_for_; }};
  Holders holders_;
};

TEST_F(GuardCheckerTest, ACommandMayRunOnlyWhileItsLockIsCertain) {
  checker_.CheckCommandMayRun(/*left=*/1, /*keepalive_overdue=*/false, kLookEvery);
  EXPECT_EQ(Reported(), "");
  checker_.CheckCommandMayRun(/*left=*/0, /*keepalive_overdue=*/false, kLookEvery);
  EXPECT_EQ(Reported(), "library.guard: c1 lets its command run beyond its lease");
}

TEST_F(GuardCheckerTest, WithAnOverdueKeepAliveTheLockHasToOutlastTheNextLook) {
  checker_.CheckCommandMayRun(kLookEvery + 1, /*keepalive_overdue=*/true, kLookEvery);
  EXPECT_EQ(Reported(), "");
  checker_.CheckCommandMayRun(kLookEvery, /*keepalive_overdue=*/true, kLookEvery);
  EXPECT_EQ(Reported(), "library.guard: c1 lets its command run beyond its lease");
}

TEST_F(GuardCheckerTest, AcceptsOneWarningForEachLockThatComesRightAfterACheck) {
  certain_for_ = kNotice;
  for (int lock = 0; lock < 2; ++lock) {
    checker_.AwaitWarning(kNotice);
    checker_.CheckWarningIsNotOverdue();
    checker_.CheckWarning();
    checker_.CheckWarningIsNotOverdue();
  }
  EXPECT_EQ(Reported(), "");
}

TEST_F(GuardCheckerTest, ReportsAnEarlyWarning) {
  checker_.CheckWarning();
  EXPECT_EQ(Reported(), "library.guard: c1 is warned of its lock too early, or twice");
}

TEST_F(GuardCheckerTest, ReportsASecondWarning) {
  certain_for_ = kNotice;
  checker_.CheckWarning();
  checker_.CheckWarning();
  EXPECT_EQ(Reported(), "library.guard: c1 is warned of its lock too early, or twice");
}

TEST_F(GuardCheckerTest, ReportsAWarningThatIsOverdueAtTwoChecks) {
  checker_.CheckWarningIsNotOverdue();
  certain_for_ = kNotice;
  checker_.CheckWarningIsNotOverdue();
  EXPECT_EQ(Reported(), "");
  checker_.CheckWarningIsNotOverdue();
  EXPECT_EQ(Reported(), "library.guard: c1 is not warned of its lock");
}

TEST_F(GuardCheckerTest, ReportsAGrantWhileAnotherCommandReliesOnTheLock) {
  now_ = kSecond;
  holders_.until["c2"] = now_;
  Grant(/*fence=*/1);
  EXPECT_EQ(Reported(), "");
  holders_.until["c2"] = now_ + 1;
  Grant(/*fence=*/2);
  EXPECT_EQ(Reported(), "library.guard: c1 gets the lock while c2 relies on it");
}

TEST_F(GuardCheckerTest, ARestoreExcusesAllGrantsWithinTheLostLockDelayButNoNewHolder) {
  holders_ = {.until = {{"c2", 4 * kSecond}}, .lock_delay = 4 * kSecond, .incarnation = history().incarnation() + 1};
  Grant(/*fence=*/1);
  Grant(/*fence=*/2);
  EXPECT_EQ(Reported(), "");
  holders_.until["c3"] = kSecond;
  Grant(/*fence=*/3);
  EXPECT_EQ(Reported(), "library.guard: c1 gets the lock while c3 relies on it");
}

TEST_F(GuardCheckerTest, ReportsAFencingTokenThatDoesNotGrow) {
  Grant(/*fence=*/7);
  Grant(/*fence=*/7);
  EXPECT_EQ(Reported(), "library.guard: c1 gets the fencing token 7 after 7");
}

}  // namespace
}  // namespace bramah::programs
