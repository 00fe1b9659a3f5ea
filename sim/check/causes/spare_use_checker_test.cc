#include "sim/check/causes/spare_use_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class SpareUseCheckerTest : public ScriptedSteps {
 protected:
  // The cell has the member r3.
  std::string Round(Duration silent, uint32_t spare_id, bool replaces) {
    SpareUseChecker checker(kSecond, &reporter_);
    v1::Member spare;
    spare.set_id(spare_id);
    spare.set_endpoint("spare");
    checker.RoundBegins(0, {spare});
    v1::Command command;
    command.set_kind(v1::GET_MEMBERS);
    checker.AfterStep(OfClient(0, Call{CallId(1), &command}));
    v1::Outcome members;
    members.mutable_configuration()->add_members()->set_id(3);
    members.add_members()->set_silent_ns(silent);
    checker.Answered(1, CallId(1), members);
    command.set_kind(v1::CHANGE_MEMBERS);
    *command.mutable_change()->mutable_joins() = spare;
    if (replaces) checker.AfterStep(OfClient(1, Call{CallId(2), &command}));
    checker.AfterStep(OfClient(2));
    return Reported();
  }
};

TEST_F(SpareUseCheckerTest, ADeadMemberIsReplacedByAUsableSpare) {
  EXPECT_EQ(Round(kSecond, 4, false), "cause.feature/spare_use");
  EXPECT_EQ(Round(kSecond, 4, true), "");
  EXPECT_EQ(Round(kSecond - 1, 4, false), "");
  EXPECT_EQ(Round(kSecond, 2, false), "");
}

}  // namespace
}  // namespace bramah::sim
