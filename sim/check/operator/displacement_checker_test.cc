#include "sim/check/operator/displacement_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The log records r1 at "r1".
class DisplacementCheckerTest : public ScriptedSteps {
 protected:
  DisplacementCheckerTest() {
    recorded_.add_members()->set_id(1);
    recorded_.mutable_members(0)->set_endpoint("r1");
    server_.configuration = &recorded_;
    server_.configured_at = LogIndex(1);
  }
  std::string AfterStep(DisplacementChecker checker) {
    checker.AfterStep(OfReplica(0), server_);
    return Reported();
  }

  v1::Configuration recorded_;
};

TEST_F(DisplacementCheckerTest, AReplicaThatWasToldOfAnotherAddressOnlyAnswers) {
  const DisplacementChecker moved(1, "r1m", "r1m");
  out().Send<v1::VoteReply>(ConnId(2));
  out().Connect(ConnId(1), "r1").set_role(v1::Hello::CLIENT);
  EXPECT_EQ(AfterStep(moved), "");
  out().Send<v1::VoteRequest>(ConnId(1));
  EXPECT_EQ(AfterStep(moved), "operator.displaced");
  out().Connect(ConnId(3), "r2").set_role(v1::Hello::PEER);
  EXPECT_EQ(AfterStep(moved), "operator.displaced");
}

TEST_F(DisplacementCheckerTest, AReplicaThatIsInPlaceOrCannotKnowMayCampaign) {
  for (const DisplacementChecker& checker : {DisplacementChecker(1, "r1m", "r1"), {1, "r1", "r1m"}, {1, "", "r1m"}}) {
    out().Send<v1::VoteRequest>(ConnId(1));
    EXPECT_EQ(AfterStep(checker), "");
  }
}

}  // namespace
}  // namespace bramah::sim
