#include "sim/check/operator/order_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "core/cell/cell.h"
#include "sim/base/releases.h"
#include "sim/check/testing/fake_replica.h"

namespace bramah::sim {
namespace {

class OrderCheckerTest : public testing::Test {
 protected:
  OrderCheckerTest() {
    replica_.view().cell = &cell_;
    replica_.view().configuration = &configuration_;
  }
  void End(const std::string& principal, v1::CommandKind kind, v1::Code code) {
    order_.set_kind(kind);
    checker_.Ended(20, principal, order_, 10, code, "bob");
  }
  std::string Fired() const { return reporter_.first().value_or(Violation()).checker; }

  Reporter reporter_;
  OrderChecker checker_{{"ann"}, &reporter_};
  FakeReplica replica_;
  cell::Limits limits_;
  cell::Cell cell_{&limits_, 1};
  v1::Configuration configuration_;
  v1::Command order_;
};

TEST_F(OrderCheckerTest, OnlyAnOperatorSucceeds) {
  End("ann", v1::NONE, v1::OK);
  End("bob", v1::EVICT_SESSION, v1::OK);  // its own
  End("bob", v1::NONE, v1::PERMISSION_DENIED);
  EXPECT_EQ(Fired(), "");
  End("bob", v1::NONE, v1::OK);
  EXPECT_EQ(Fired(), "operator.rights");
}

TEST_F(OrderCheckerTest, AnOperatorIsNotDenied) {
  End("ann", v1::HAND_OVER, v1::PERMISSION_DENIED);
  EXPECT_EQ(Fired(), "operator.rights");
}

TEST_F(OrderCheckerTest, AUserIsShownOnlyItsOwnSessions) {
  v1::Outcome listed;
  listed.add_sessions()->set_principal("bob");
  checker_.Listed(1, "ann", listed);
  checker_.Listed(1, "bob", listed);
  EXPECT_EQ(Fired(), "");
  checker_.Listed(1, "carol", listed);
  EXPECT_EQ(Fired(), "operator.rights");
}

TEST_F(OrderCheckerTest, AChangeThatIsDoneIsCommitted) {
  order_.mutable_change()->mutable_joins()->set_id(2);
  End("ann", v1::CHANGE_MEMBERS, v1::OK);
  EXPECT_EQ(Fired(), "operator.done");
}

TEST_F(OrderCheckerTest, ANamedSuccessorHasLed) {
  replica_.Lead(1, kR1);
  checker_.AfterStep(15, kR1, 0, replica_.Step(), Effects());
  order_.set_successor(1);
  End("ann", v1::HAND_OVER, v1::OK);
  EXPECT_EQ(Fired(), "");
  order_.set_successor(2);
  End("ann", v1::HAND_OVER, v1::OK);
  EXPECT_EQ(Fired(), "operator.done");
}

TEST_F(OrderCheckerTest, NoCommandWaitsForADroppedChange) {
  order_.set_kind(v1::CHANGE_MEMBERS);
  checker_.Waited(1, order_, 10);
  EXPECT_EQ(Fired(), "");
  checker_.Waited(1, order_, 11);
  EXPECT_EQ(Fired(), "operator.done");
}

TEST_F(OrderCheckerTest, AnEarlierReleaseMustNotStoreTheEnablingOfALaterFeature) {
  order_.set_kind(v1::SET_FEATURES);
  for (const uint64_t features : {kBaseline, kSimulatedFeatures}) {
    order_.set_features(features);
    replica_.Append(1, order_.SerializeAsString());
    checker_.AfterStep(1, kR1, kBaseline, replica_.Step(), Effects());
    EXPECT_EQ(Fired(), features == kBaseline ? "" : "operator.features");
  }
}

}  // namespace
}  // namespace bramah::sim
