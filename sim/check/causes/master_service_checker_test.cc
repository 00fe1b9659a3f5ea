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
  EXPECT_EQ(Take(ping), "cause.feature/cache_lease");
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
  EXPECT_EQ(Take(ping), "cause.feature/cache_lease");
}

TEST_F(MasterServiceCheckerTest, HoldsAWriteThatNobodyDelaysOnlyInItsFirstInstant) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  checker_.AfterStep(OfReplica(0));
  Take(alive_);
  server_.held_since = 2;
  checker_.AfterStep(OfReplica(2));
  EXPECT_EQ(Reported(), "");
  checker_.AfterStep(OfReplica(3));
  EXPECT_EQ(Reported(), "cause.feature/held_write");
}

TEST_F(MasterServiceCheckerTest, LetsASettledSessionCacheWhatItReads) {
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_session(session_);
  checker_.AfterStep(OfReplica(0));
  Take(alive_);
  v1::Request request;
  *request.mutable_command() = cell::ReadOf(v1::GET_CONTENTS, session_, 1);
  const auto answer_with = [&](uint32_t classes) {
    v1::Reply& reply = out().Send<v1::Reply>(ConnId(2));
    reply.set_session(session_);
    reply.set_classes(classes);
    return Take(request);
  };
  EXPECT_EQ(answer_with(v1::CACHE_DATA), "");
  EXPECT_EQ(answer_with(0), "cause.feature/cacheable_read");
}

TEST_F(MasterServiceCheckerTest, HoldsAWriteNoLongerThanACacheLeaseLasts) {
  settings_.election_min = kSecond / 10;
  server_.held_since = 0;
  checker_.AfterStep(OfReplica(150 * kMillisecond));
  EXPECT_EQ(Reported(), "");
  checker_.AfterStep(OfReplica(151 * kMillisecond));
  EXPECT_EQ(Reported(), "cache.write_wait");
}

TEST_F(MasterServiceCheckerTest, CountsTheWaitOfAWriteFromTheEndOfAStall) {
  settings_.election_min = kSecond / 10;
  server_.held_since = 0;
  out().Arm(TimerId::kSessions, 0);
  checker_.AfterStep(OfReplica(0));
  checker_.AfterStep(OfReplica(500 * kMillisecond, TimerFired{TimerId::kSessions}));
  checker_.AfterStep(OfReplica(650 * kMillisecond));
  EXPECT_EQ(Reported(), "");
  checker_.AfterStep(OfReplica(651 * kMillisecond));
  EXPECT_EQ(Reported(), "cache.write_wait");
}

TEST_F(MasterServiceCheckerTest, MayHoldAWriteLongerBehindARemoval) {
  settings_.election_min = kSecond / 10;
  v1::Request request;
  *request.mutable_command() = cell::DeleteOf(session_, 1, 1);
  Take(request);
  server_.held_since = 0;
  checker_.AfterStep(OfReplica(500 * kMillisecond));
  EXPECT_EQ(Reported(), "");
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
