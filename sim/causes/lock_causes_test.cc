#include "sim/causes/lock_causes.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class LockCausesTest : public ScriptedSteps {
 protected:
  LockCausesTest() {
    Do(cell::OpenPath(session_, 1, 1, "/l", cell::kFile));
    Do(cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE));
  }

  std::string Apply(const v1::Command& command) {
    causes_.BeforeEntry(cell_.cell());
    EXPECT_EQ(cell_.Do(command), v1::OK);
    causes_.AfterEntry(0, cell_.cell(), command);
    return Reported();
  }

  std::string ClientDrops() {
    out().Event(CoreEvent::kLockDropped).handle = HandleId(1);
    causes_.AfterClientStep(OfClient(0));
    return Reported();
  }

  LockCauses causes_{&intents_, &reporter_};
};

TEST_F(LockCausesTest, ReportsAReleaseThatNobodyAskedFor) { EXPECT_EQ(Apply(cell::ReleaseOf(session_, 3, 1)), "cause.lock"); }

TEST_F(LockCausesTest, ReportsACloseThatNobodyAskedFor) { EXPECT_EQ(Apply(cell::CloseOf(session_, 3, 1)), "cause.lock"); }

TEST_F(LockCausesTest, ReportsARemovalThatNobodyAskedFor) { EXPECT_EQ(Apply(cell::DeleteOf(session_, 3, 1)), "cause.lock"); }

TEST_F(LockCausesTest, ALockGoesWithItsSession) { EXPECT_EQ(Apply(cell::Expire(session_)), ""); }

TEST_F(LockCausesTest, AClientDropsALockOnlyOnRequest) {
  EXPECT_EQ(ClientDrops(), "cause.lock");
  Ask(cell::ReleaseOf(session_, 3, 1));
  EXPECT_EQ(ClientDrops(), "");
  EXPECT_EQ(Apply(cell::ReleaseOf(session_, 3, 1)), "");
}

}  // namespace
}  // namespace bramah::sim
