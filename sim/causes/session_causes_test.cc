#include "sim/causes/session_causes.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class SessionCausesTest : public ScriptedSteps {
 protected:
  SessionCausesTest() {
    out().Event(CoreEvent::kMasterRecovering);
    causes_.AfterReplicaStep(OfReplica(10 * kSecond));
    client_.lease_end = 22 * kSecond;
    client_.lease_length = 12 * kSecond;
    causes_.AfterClientStep(OfClient(10 * kSecond), &cell_.cell());
    hindered_at_ = 20 * kSecond;
  }

  std::string MasterCloses(Time at) {
    out().Event(CoreEvent::kSessionClosing).session = SessionId(session_);
    causes_.AfterReplicaStep(OfReplica(at));
    return Reported();
  }

  std::string ClientTells(CoreEvent::Kind kind, Time at) {
    client_.state = client::SessionState::kJeopardy;
    out().Event(kind);
    causes_.AfterClientStep(OfClient(at), &cell_.cell());
    return Reported();
  }

  SessionCauses causes_{plan_, &intents_, hindered_, &reporter_};
};

TEST_F(SessionCausesTest, ANewMasterOwesAWholeLease) {
  EXPECT_EQ(MasterCloses(21 * kSecond), "cause.session");
  EXPECT_EQ(MasterCloses(22 * kSecond), "");
}

TEST_F(SessionCausesTest, AKeepAliveEarnsAnotherLease) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  causes_.AfterReplicaStep(OfReplica(15 * kSecond));
  EXPECT_EQ(MasterCloses(26 * kSecond), "cause.session");
  EXPECT_EQ(MasterCloses(27 * kSecond), "");
}

TEST_F(SessionCausesTest, TheMastersOwnQueueingIsNotChargedToALease) {
  causes_.AfterReplicaStep(OfReplica(15 * kSecond, TimerFired{TimerId::kHeartbeat, 2 * kSecond}));
  causes_.AfterReplicaStep(OfReplica(16 * kSecond, TimerFired{TimerId::kSessions, 2 * kSecond}));
  EXPECT_EQ(MasterCloses(25 * kSecond - 1), "cause.session");
  EXPECT_EQ(MasterCloses(25 * kSecond), "");
}

TEST_F(SessionCausesTest, SilenceNeedsAHindrance) { EXPECT_EQ(MasterCloses(40 * kSecond), "cause.session"); }

TEST_F(SessionCausesTest, AnEvictionIsACause) {
  v1::Command evict;
  evict.set_kind(v1::EVICT_SESSION);
  evict.set_other(session_);
  Ask(evict);
  EXPECT_EQ(MasterCloses(11 * kSecond), "");
}

TEST_F(SessionCausesTest, OnlyAClosedSessionExpires) {
  causes_.Applied(0, cell::Expire(session_), 1);
  EXPECT_EQ(Reported(), "cause.session");
  MasterCloses(22 * kSecond);
  causes_.Applied(0, cell::Expire(session_), 1);
  EXPECT_EQ(Reported(), "");
}

TEST_F(SessionCausesTest, JeopardyNeedsTheEndOfTheLeaseAndAHindrance) {
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 21 * kSecond), "cause.timeout");
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 22 * kSecond), "");
  hindered_at_ = -1;
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 22 * kSecond), "cause.timeout");
}

TEST_F(SessionCausesTest, AClientMayNotGiveUpWithinItsGracePeriod) {
  EXPECT_EQ(ClientTells(CoreEvent::kSessionEnded, 66 * kSecond), "cause.session");
}

TEST_F(SessionCausesTest, AClientMayGiveUpAfterItsGracePeriod) {
  EXPECT_EQ(ClientTells(CoreEvent::kSessionEnded, 67 * kSecond), "");
}

}  // namespace
}  // namespace bramah::sim
