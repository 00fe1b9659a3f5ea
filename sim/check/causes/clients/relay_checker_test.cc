#include "sim/check/causes/clients/relay_checker.h"

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The proxy has opened a channel at the master for one client.
class RelayCheckerTest : public ScriptedSteps {
 protected:
  static constexpr uint64_t kMasterConn = 1;
  static constexpr uint64_t kClientConn = 2;

  RelayCheckerTest() {
    SendOnChannel().mutable_open();
    EXPECT_EQ(Step(TimerFired{}), "");
    reply_.set_channel(kClientConn);
    reply_.mutable_reply()->set_id(5);
    close_.set_channel(kClientConn);
    close_.set_close(true);
  }

  v1::Relay& SendOnChannel() {
    v1::Relay& relay = out().Send<v1::Relay>(ConnId(kMasterConn));
    relay.set_channel(kClientConn);
    return relay;
  }
  std::string Step(const Input& input) {
    checker_.AfterStep(OfClient(0, input));
    return Reported();
  }
  std::string MasterSends(const v1::Relay& relay) { return Step(Arrival(kMasterConn, relay)); }

  v1::Relay reply_;  // The master's reply to the client's request 5.
  v1::Relay close_;  // The master's end of the channel.
  RelayChecker checker_;
};

TEST_F(RelayCheckerTest, AcceptsAReplyThatLosesOnlyTheFieldForProxies) {
  reply_.mutable_reply()->mutable_question()->set_path("/f");
  out().Send<v1::Reply>(ConnId(kClientConn)).set_id(5);
  EXPECT_EQ(MasterSends(reply_), "");
}

TEST_F(RelayCheckerTest, ReportsAReplyThatIsDroppedChangedOrMisdirected) {
  EXPECT_EQ(MasterSends(reply_), "cause.feature/relay_unchanged");
  out().Send<v1::Reply>(ConnId(kClientConn)).set_id(6);
  EXPECT_EQ(MasterSends(reply_), "cause.feature/relay_unchanged");
  out().Send<v1::Reply>(ConnId(kClientConn + 2)).set_id(5);
  EXPECT_EQ(MasterSends(reply_), "cause.feature/relay_unchanged");
}

TEST_F(RelayCheckerTest, EachInvalidationIsAcknowledgedWithItsNumber) {
  v1::Relay invalidation;
  invalidation.mutable_item()->set_number(3);
  out().Send<v1::Relay>(ConnId(kMasterConn)).set_acknowledged(3);
  EXPECT_EQ(MasterSends(invalidation), "");
  invalidation.mutable_item()->set_number(4);
  out().Send<v1::Relay>(ConnId(kMasterConn)).set_acknowledged(3);
  EXPECT_EQ(MasterSends(invalidation), "cause.feature/relay_acknowledged");
}

TEST_F(RelayCheckerTest, TheMasterIsToldWhenAClientLeaves) {
  EXPECT_EQ(Step(ConnDown{ConnId(kClientConn)}), "cause.feature/relay_closed");
  SendOnChannel().set_close(true);
  EXPECT_EQ(Step(ConnDown{ConnId(kClientConn)}), "");
}

TEST_F(RelayCheckerTest, TheClientIsDisconnectedWhenTheMasterEndsItsChannel) {
  EXPECT_EQ(MasterSends(close_), "cause.feature/relay_closed");
  out().Close(ConnId(kClientConn), CloseReason::kPeerClosed);
  EXPECT_EQ(MasterSends(close_), "");
}

TEST_F(RelayCheckerTest, TheLossOfTheMasterEndsAllChannels) {
  out().Event(CoreEvent::kProxyLostMaster);
  EXPECT_EQ(Step(ConnDown{ConnId(kMasterConn)}), "");
  EXPECT_EQ(MasterSends(reply_), "");
  EXPECT_EQ(Step(ConnDown{ConnId(kClientConn)}), "");
}

}  // namespace
}  // namespace bramah::sim
