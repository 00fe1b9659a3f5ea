#include "sim/run/checks/original_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "core/raft/log.h"

namespace bramah::sim {
namespace {

class OriginalCheckerTest : public testing::Test {
 protected:
  OriginalCheckerTest() {
    view_.ready = true;
    view_.log = &log_;
  }
  std::string Message() const { return reporter_.first().has_value() ? reporter_.first()->message : ""; }

  Reporter reporter_;
  OriginalChecker checker_{&reporter_};
  raft::Log log_;
  replica::ServerView view_;
};

TEST_F(OriginalCheckerTest, OnlyAChangeInTheStepOfACopysMessageCounts) {
  checker_.DeliveredToReplica("s1", view_);
  checker_.AfterStep(0, ReplicaId(2), view_);
  view_.term = Term(2);
  checker_.AfterStep(0, ReplicaId(2), view_);
  EXPECT_EQ(Message(), "");
  checker_.DeliveredToReplica("s1", view_);
  view_.term = Term(3);
  checker_.AfterStep(0, ReplicaId(2), view_);
  EXPECT_EQ(Message(), "r2 is changed by a message of the copy s1");
}

TEST_F(OriginalCheckerTest, AnEmptyReplicaMayLearnFromACopyOnlyThatItsCellExists) {
  for (const v1::Standing after : {v1::STANDING_CLAIMED, v1::STANDING_MEMBER}) {
    view_.standing = v1::STANDING_NEVER_FOUND;
    checker_.DeliveredToReplica("s1", view_);
    view_.standing = after;
    checker_.AfterStep(0, ReplicaId(2), view_);
    EXPECT_EQ(Message().empty(), after == v1::STANDING_CLAIMED);
  }
}

TEST_F(OriginalCheckerTest, ACopyMayOnlyGreetAndRefuseAClient) {
  checker_.DeliveredToClient(0, "s1", "c1", MessageKind::kHello);
  checker_.DeliveredToClient(0, "s1", "c1", MessageKind::kFarewell);
  EXPECT_EQ(Message(), "");
  checker_.DeliveredToClient(0, "s1", "c1", MessageKind::kReply);
  EXPECT_EQ(Message(), "c1 is served by s1, a copy of its cell");
}

}  // namespace
}  // namespace bramah::sim
