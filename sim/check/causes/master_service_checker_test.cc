#include "sim/check/causes/master_service_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class MasterServiceCheckerTest : public ScriptedSteps {
 protected:
  MasterServiceCheckerTest() {
    settings_.client_cache = true;
    server_.authority_until = kSecond;
    alive_.set_session(session_);
    alive_.set_nonce(1);
    checker_.AfterStep(OfReplica(0));
  }

  template <class M>
  std::string Take(const M& message) {
    checker_.AfterStep(OfReplica(1, Arrival(2, message)));
    return Reported();
  }

  v1::KeepAlive alive_;
  MasterServiceChecker checker_{&settings_};
};

TEST_F(MasterServiceCheckerTest, RedirectsOnlyRequestsOfAnotherEpoch) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_code(v1::NOT_MASTER);
  EXPECT_EQ(Take(alive_), "cause.refusal");
  alive_.set_epoch(7);
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_code(v1::NOT_MASTER);
  EXPECT_EQ(Take(alive_), "");
}

TEST_F(MasterServiceCheckerTest, GrantsACacheLeaseWhileItHoldsTheKeepAlive) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  checker_.AfterStep(OfReplica(0));
  v1::Ping ping;
  ping.set_session(session_);
  out().Send<v1::Ping>(ConnId(2));
  EXPECT_EQ(Take(ping), "");
  Take(alive_);
  out().Send<v1::Ping>(ConnId(2));
  EXPECT_EQ(Take(ping), "cause.feature");
}

TEST_F(MasterServiceCheckerTest, MayRefuseACacheLeaseOnlyWhileItsTimerIsOverdue) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  out().Arm(TimerId::kSessions, 0);
  checker_.AfterStep(OfReplica(0));
  Take(alive_);
  v1::Ping ping;
  ping.set_session(session_);
  out().Send<v1::Ping>(ConnId(2));
  EXPECT_EQ(Take(ping), "");
  checker_.AfterStep(OfReplica(1, TimerFired{TimerId::kSessions}));
  out().Send<v1::Ping>(ConnId(2));
  EXPECT_EQ(Take(ping), "cause.feature");
}

TEST_F(MasterServiceCheckerTest, HoldsAWriteThatNobodyDelaysOnlyInItsFirstInstant) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  checker_.AfterStep(OfReplica(0));
  Take(alive_);
  server_.held_since = 2;
  checker_.AfterStep(OfReplica(2));
  EXPECT_EQ(Reported(), "");
  checker_.AfterStep(OfReplica(3));
  EXPECT_EQ(Reported(), "cause.feature");
}

TEST_F(MasterServiceCheckerTest, UnderARateLimitRedirectsOnlyACopyThatWaited) {
  settings_.request_rate = 5;
  v1::Request request;
  request.set_epoch(7);
  Take(request);
  request.set_epoch(0);
  out().Send<v1::Reply>(ConnId(2)).mutable_outcome()->set_code(v1::WRONG_EPOCH);
  EXPECT_EQ(Take(request), "");
  request.set_id(1);
  v1::Reply& reply = out().Send<v1::Reply>(ConnId(2));
  reply.set_id(1);
  reply.mutable_outcome()->set_code(v1::WRONG_EPOCH);
  EXPECT_EQ(Take(request), "cause.refusal");
}

}  // namespace
}  // namespace bramah::sim
