#include "sim/check/causes/expiry_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The master takes over at 0, and the session's lease lasts for 12 s.
class ExpiryCheckerTest : public ScriptedSteps {
 protected:
  ExpiryCheckerTest() {
    settings_.heartbeat = kSecond / 10;
    server_.lease_max = 12 * kSecond;
    out().Event(CoreEvent::kMasterRecovering);
    checker_.AfterStep(OfReplica(0));
  }

  std::string RunTo(Time until) {
    while (now_ < until) checker_.AfterStep(OfReplica(now_ += settings_.heartbeat));
    return Reported();
  }
  std::string Close(v1::SessionEnd reason) {
    CoreEvent& event = out().Event(CoreEvent::kSessionClosing);
    event.session = SessionId(session_);
    event.reason = reason;
    checker_.AfterStep(OfReplica(now_));
    return Reported();
  }
  void ProxyReports(Duration wait) {
    v1::Relay relay;
    relay.mutable_renewal()->set_waited_ns(wait);
    checker_.AfterStep(OfReplica(now_, Arrival(4, relay)));
  }

  ExpiryChecker checker_{&settings_};
  Time now_ = 0;
};

TEST_F(ExpiryCheckerTest, ASilentSessionEndsWithItsLease) {
  EXPECT_EQ(RunTo(12 * kSecond), "");
  EXPECT_EQ(RunTo(13 * kSecond), "session.dead_ends");
}

TEST_F(ExpiryCheckerTest, AMasterMayFinishItsDueWorkFirst) {
  RunTo(12 * kSecond);
  out().Arm(TimerId::kSessions, now_);
  EXPECT_EQ(RunTo(13 * kSecond), "");
  out().Arm(TimerId::kSessions, 20 * kSecond);
  EXPECT_EQ(RunTo(14 * kSecond), "session.dead_ends");
}

TEST_F(ExpiryCheckerTest, AProxysLeaseKeepsAParkedSessionOnlyUntilItsChannelCloses) {
  v1::Relay& parks = out().Send<v1::Relay>(ConnId(4));
  parks.set_channel(3);
  parks.mutable_keep_alive_reply()->set_session(session_);
  parks.mutable_keep_alive_reply()->set_parking(1);
  const auto renew_until = [this](Time until) {
    std::string reported;
    while (now_ < until && reported.empty()) {
      out().Send<v1::Relay>(ConnId(4)).mutable_renewal()->set_lease_ns(12 * kSecond);
      reported = RunTo(now_ + kSecond);
    }
    return reported;
  };
  EXPECT_EQ(renew_until(20 * kSecond), "");
  v1::Relay closes;
  closes.set_channel(3);
  closes.set_close(true);
  checker_.AfterStep(OfReplica(now_, Arrival(4, closes)));
  EXPECT_EQ(renew_until(30 * kSecond), "");
  EXPECT_EQ(renew_until(33 * kSecond), "session.dead_ends");
}

TEST_F(ExpiryCheckerTest, OnlyTheLongestPauseCounts) {
  for (const int seconds : {3, 6, 9}) {
    now_ += 2 * kSecond;
    RunTo(seconds * kSecond);
  }
  EXPECT_EQ(RunTo(14 * kSecond), "");
  EXPECT_EQ(RunTo(15 * kSecond), "session.dead_ends");
}

TEST_F(ExpiryCheckerTest, NoPauseCountsForMoreThanTheBound) {
  settings_.overload_credit_max = kSecond;
  now_ += 10 * kSecond;
  EXPECT_EQ(RunTo(14 * kSecond), "session.dead_ends");
}

TEST_F(ExpiryCheckerTest, NoWaitCountsAgainstAnOrder) {
  now_ += 10 * kSecond;
  EXPECT_EQ(Close(v1::END_BY_OPERATOR), "");
  EXPECT_EQ(RunTo(13 * kSecond), "session.dead_ends");
}

TEST_F(ExpiryCheckerTest, AProxysWaitIsOwedToASessionThatWasNotHeard) {
  RunTo(5 * kSecond);
  ProxyReports(3 * kSecond);
  RunTo(14 * kSecond);
  EXPECT_EQ(Close(v1::END_NO_KEEPALIVE), "cause.session");
  RunTo(15 * kSecond);
  EXPECT_EQ(Close(v1::END_NO_KEEPALIVE), "");
}

TEST_F(ExpiryCheckerTest, AProxysWaitDoesNotCountForADirectSession) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  RunTo(5 * kSecond);
  ProxyReports(3 * kSecond);
  EXPECT_EQ(RunTo(13 * kSecond), "session.dead_ends");
}

}  // namespace
}  // namespace bramah::sim
