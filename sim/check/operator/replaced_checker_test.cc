#include "sim/check/operator/replaced_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class ReplacedCheckerTest : public ScriptedSteps {
 protected:
  std::string AfterStep(bool reached_restore = false) {
    checker_.AfterStep(OfReplica(0), server_, reached_restore);
    return Reported();
  }

  ReplacedChecker checker_;
};

TEST_F(ReplacedCheckerTest, AReplicaThatHasDialledARestoreNeitherVotesNorLeads) {
  out().Send<v1::VoteReply>(ConnId(2)).set_granted(true);
  EXPECT_EQ(AfterStep(), "");
  EXPECT_EQ(AfterStep(/*reached_restore=*/true), "");
  out().Send<v1::VoteReply>(ConnId(2)).set_granted(true);
  EXPECT_EQ(AfterStep(), "operator.replaced");
  server_.role = replica::Role::kLeader;
  EXPECT_EQ(AfterStep(), "operator.replaced");
}

TEST_F(ReplacedCheckerTest, NoOtherReplicaStandsAside) {
  server_.standing = v1::STANDING_REPLACED;
  EXPECT_EQ(AfterStep(), "operator.replaced");
  EXPECT_EQ(AfterStep(/*reached_restore=*/true), "");
}

}  // namespace
}  // namespace bramah::sim
