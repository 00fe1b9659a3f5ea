#include "sim/check/causes/session_loss_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class SessionLossCheckerTest : public ScriptedSteps {
 protected:
  SessionLossCheckerTest() {
    out().Event(CoreEvent::kMasterRecovering);
    checker_.AfterReplicaStep(OfReplica(10 * kSecond));
    client_.lease_end = 22 * kSecond;
    client_.lease_length = 12 * kSecond;
    checker_.AfterClientStep(OfClient(10 * kSecond), &cell_.cell());
    disrupted_at_ = 20 * kSecond;
  }

  std::string MasterCloses(Time at) {
    out().Event(CoreEvent::kSessionClosing).session = SessionId(session_);
    checker_.AfterReplicaStep(OfReplica(at));
    return Reported();
  }

  std::string ClientTells(CoreEvent::Kind kind, Time at) {
    client_.state = client::SessionState::kJeopardy;
    out().Event(kind);
    checker_.AfterClientStep(OfClient(at), &cell_.cell());
    return Reported();
  }

  SessionLossChecker checker_{&settings_, &requests_, disrupted_, &reporter_};
};

TEST_F(SessionLossCheckerTest, ANewMasterOwesAWholeLease) {
  EXPECT_EQ(MasterCloses(21 * kSecond), "cause.session");
  EXPECT_EQ(MasterCloses(22 * kSecond), "");
}

TEST_F(SessionLossCheckerTest, ATakeoverEndsTheFormerSessionFirst) {
  v1::Command open;
  open.set_takes_over(session_ + 1);
  checker_.Opened(0, 1, open, cell_.cell());
  EXPECT_EQ(Reported(), "");
  open.set_takes_over(session_);
  checker_.Opened(0, 1, open, cell_.cell());
  EXPECT_EQ(Reported(), "cause.feature/takeover_ends_former");
}

TEST_F(SessionLossCheckerTest, AKeepAliveEarnsAnotherLease) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  checker_.AfterReplicaStep(OfReplica(15 * kSecond));
  EXPECT_EQ(MasterCloses(26 * kSecond), "cause.session");
  EXPECT_EQ(MasterCloses(27 * kSecond), "");
}

TEST_F(SessionLossCheckerTest, AWideBoundOnDriftExplainsAJeopardyButNoExpiry) {
  settings_.rho_ppm = 30'000;
  disrupted_at_ = -1;
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 22 * kSecond), "");
  EXPECT_EQ(MasterCloses(40 * kSecond), "cause.session");
}

TEST_F(SessionLossCheckerTest, SilenceNeedsADisruption) { EXPECT_EQ(MasterCloses(40 * kSecond), "cause.session"); }

TEST_F(SessionLossCheckerTest, ADeposedMasterMayCloseALiveSessionButNotEndIt) {
  out().Event(CoreEvent::kMasterRecovering).epoch = Epoch(2);
  ProcessStep successor = OfReplica(11 * kSecond);
  successor.number = 2;
  checker_.AfterReplicaStep(successor);
  EXPECT_EQ(MasterCloses(40 * kSecond), "");
  checker_.Applied(40 * kSecond, cell::Expire(session_), 1);
  EXPECT_EQ(Reported(), "cause.session");
}

TEST_F(SessionLossCheckerTest, AnEvictionIsACause) {
  v1::Command evict;
  evict.set_kind(v1::EVICT_SESSION);
  evict.set_other(session_);
  Ask(evict);
  EXPECT_EQ(MasterCloses(11 * kSecond), "");
}

TEST_F(SessionLossCheckerTest, OnlyAClosedSessionExpires) {
  checker_.Applied(0, cell::Expire(session_), 1);
  EXPECT_EQ(Reported(), "cause.session");
  MasterCloses(22 * kSecond);
  checker_.Applied(0, cell::Expire(session_), 1);
  EXPECT_EQ(Reported(), "");
}

TEST_F(SessionLossCheckerTest, JeopardyNeedsTheEndOfTheLeaseAndADisruption) {
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 21 * kSecond), "cause.timeout");
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 22 * kSecond), "");
  disrupted_at_ = -1;
  EXPECT_EQ(ClientTells(CoreEvent::kSessionJeopardy, 22 * kSecond), "cause.timeout");
}

TEST_F(SessionLossCheckerTest, AClientMayNotGiveUpWithinItsGracePeriod) {
  EXPECT_EQ(ClientTells(CoreEvent::kSessionEnded, 66 * kSecond), "cause.session");
}

TEST_F(SessionLossCheckerTest, AClientMayGiveUpAfterItsGracePeriod) {
  EXPECT_EQ(ClientTells(CoreEvent::kSessionEnded, 67 * kSecond), "");
}

TEST_F(SessionLossCheckerTest, AMasterWithoutASuperuserClosesTheSuperusersSessions) {
  cell_.Apply(cell::SetFeatures(v1::FEATURE_OPERATORS));
  v1::Command create = cell::Create(99, "root");
  create.set_superuser(true);
  const SessionId superuser(cell_.Apply(create).outcome.session());
  settings_.superuser_until = 20 * kSecond;
  checker_.ReplicaBooted(20 * kSecond, 1);

  out().Event(CoreEvent::kMasterRecovering);
  checker_.AfterReplicaStep(OfReplica(21 * kSecond));
  EXPECT_EQ(Reported(), "acl.enforced");
  out().Event(CoreEvent::kMasterRecovering);
  out().Event(CoreEvent::kSessionClosing).session = superuser;
  checker_.AfterReplicaStep(OfReplica(22 * kSecond));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::sim
