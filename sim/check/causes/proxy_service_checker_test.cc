#include "sim/check/causes/proxy_service_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class ProxyServiceCheckerTest : public ScriptedSteps {
 protected:
  std::string Step(Time at, const Input& input = TimerFired{}) {
    checker_.AfterStep(OfClient(at, input));
    return Reported();
  }

  std::string MasterRenewsSession(uint64_t nonce, Time at = 0) {
    v1::Relay relay;
    relay.set_channel(2);
    relay.mutable_keep_alive_reply()->set_session(session_);
    relay.mutable_keep_alive_reply()->set_nonce(nonce);
    relay.mutable_keep_alive_reply()->set_lease_ns(12 * kSecond);
    return Step(at, Arrival(1, relay));
  }

  ProxyServiceChecker checker_{&settings_, disrupted_};
};

TEST_F(ProxyServiceCheckerTest, FindsTheMasterWithinALeaseOfTheLastDisruption) {
  disrupted_at_ = 10 * kSecond;
  EXPECT_EQ(Step(22 * kSecond), "");
  EXPECT_EQ(Step(23 * kSecond), "cause.feature/proxy_serves");
}

TEST_F(ProxyServiceCheckerTest, AnswersTheThirdKeepAliveItself) {
  EXPECT_EQ(MasterRenewsSession(1), "");
  EXPECT_EQ(MasterRenewsSession(2), "");
  EXPECT_EQ(MasterRenewsSession(3), "cause.feature/proxy_keepalive");
}

TEST_F(ProxyServiceCheckerTest, MayRelayOnlyBrieflyAfterADisruptedMasterHasRefusedAParkLease) {
  v1::Relay refusal;
  refusal.mutable_renewal()->set_epoch(1);
  Step(kSecond, Arrival(1, refusal));
  const auto relays_three = [this](Time at) {
    MasterRenewsSession(1, at);
    MasterRenewsSession(2, at);
    return MasterRenewsSession(3, at);
  };
  EXPECT_EQ(relays_three(kSecond + 1), "cause.feature/proxy_keepalive");
  disrupted_at_ = kSecond;
  EXPECT_EQ(relays_three(kSecond + 1), "");
  EXPECT_EQ(relays_three(2 * kSecond), "cause.feature/proxy_keepalive");
}

TEST_F(ProxyServiceCheckerTest, ServesARepeatedReadWhileItsCacheLeaseRuns) {
  MasterRenewsSession(1);
  v1::Request request;
  request.set_epoch(1);
  *request.mutable_command() = cell::ReadAt(v1::GET_STAT_AT, session_, "/f");
  v1::Relay relay;
  relay.mutable_renewal()->set_epoch(1);
  relay.mutable_renewal()->set_cache_ns(kSecond);
  *relay.mutable_reply()->mutable_question() = request.command();
  out().Send<v1::Reply>(ConnId(2));
  Step(0, Arrival(1, relay));
  EXPECT_EQ(Step(1, Arrival(2, request)), "cause.feature/proxy_cache_hit");
  EXPECT_EQ(Step(kSecond, Arrival(2, request)), "");
}

}  // namespace
}  // namespace bramah::sim
