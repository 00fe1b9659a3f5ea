#include "sim/check/causes/lock_loss_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class LockLossCheckerTest : public ScriptedSteps {
 protected:
  LockLossCheckerTest() {
    Do(cell::OpenPath(session_, 1, 1, "/l", cell::kFile));
    Do(cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE));
  }

  std::string Apply(const v1::Command& command) {
    checker_.BeforeEntry(cell_.cell());
    EXPECT_EQ(cell_.Do(command), v1::OK);
    checker_.AfterEntry(0, cell_.cell(), command);
    return Reported();
  }

  std::string ClientDrops() {
    out().Event(CoreEvent::kLockDropped).handle = HandleId(1);
    checker_.AfterClientStep(OfClient(0));
    return Reported();
  }

  LockLossChecker checker_{&requests_, &reporter_};
};

TEST_F(LockLossCheckerTest, ReportsAReleaseThatNobodyAskedFor) {
  EXPECT_EQ(Apply(cell::ReleaseOf(session_, 3, 1)), "cause.lock");
}

TEST_F(LockLossCheckerTest, ReportsACloseThatNobodyAskedFor) { EXPECT_EQ(Apply(cell::CloseOf(session_, 3, 1)), "cause.lock"); }

TEST_F(LockLossCheckerTest, ReportsARemovalThatNobodyAskedFor) { EXPECT_EQ(Apply(cell::DeleteOf(session_, 3, 1)), "cause.lock"); }

TEST_F(LockLossCheckerTest, ALockGoesWithItsSession) { EXPECT_EQ(Apply(cell::Expire(session_)), ""); }

TEST_F(LockLossCheckerTest, AClientDropsALockOnlyOnRequest) {
  EXPECT_EQ(ClientDrops(), "cause.lock");
  Ask(cell::ReleaseOf(session_, 3, 1));
  EXPECT_EQ(ClientDrops(), "");
  EXPECT_EQ(Apply(cell::ReleaseOf(session_, 3, 1)), "");
}

}  // namespace
}  // namespace bramah::sim
