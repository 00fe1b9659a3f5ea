#include "sim/check/session/proxy_checker.h"

#include <gtest/gtest.h>

#include "core/base/time_text.h"
#include "sim/check/testing/witness_text.h"

namespace bramah::sim {
namespace {

class ProxyCheckerTest : public testing::Test {
 protected:
  void Promise(Time end) {
    Effects out;
    CoreEvent& event = out.Event(CoreEvent::kProxyLease);
    event.session = SessionId(7);
    event.time = end;
    checker_.AfterStep(0, 1, {}, 0, TimerFired{}, out);
  }
  void Expire(Time at) {
    CoreEvent applied;
    applied.command = v1::EXPIRE_SESSION;
    applied.effect = true;
    applied.session = SessionId(7);
    checker_.Applied(at, applied);
  }
  void Park(Duration lease) {
    v1::Relay relay;
    relay.set_channel(2);
    relay.mutable_keep_alive_reply()->set_parking(1);
    relay.mutable_keep_alive_reply()->set_lease_ns(lease);
    checker_.AfterStep(0, 1, {}, 0, Deliver{ConnId(1), {MessageKind::kRelay, &relay}}, Effects());
  }
  void Renew(Time at) {
    Effects out;
    out.Send<v1::Relay>(ConnId(1)).mutable_renewal();
    checker_.AfterStep(at, 1, {}, at, TimerFired{}, out);
  }

  Reporter reporter_;
  ProxyChecker checker_{&reporter_};
};

TEST_F(ProxyCheckerTest, NoPromiseOutlastsTheSession) {
  Promise(10);
  Expire(10);
  ASSERT_FALSE(reporter_.failed());
  Promise(11);
  ASSERT_TRUE(reporter_.failed());
  EXPECT_EQ(reporter_.first()->checker, "proxy.lease_order");
  EXPECT_EQ(WitnessText(reporter_), "0: c1 promises, as a proxy, a lease until " + TimeText(11));
}

TEST_F(ProxyCheckerTest, ASessionWhoseClientWasDeclaredGoneMayEndAtOnce) {
  Promise(10);
  Effects out;
  v1::CreateSession& create = out.Send<v1::CreateSession>(ConnId(1));
  create.set_takes_over(7);
  create.set_former_is_gone(true);
  checker_.AfterClientStep(out);
  Expire(5);
  EXPECT_FALSE(reporter_.failed());
}

TEST_F(ProxyCheckerTest, ASilentClientStaysParkedForTwoLeasesAtMost) {
  Park(10);
  Renew(20);
  ASSERT_FALSE(reporter_.failed());
  Renew(21);
  ASSERT_TRUE(reporter_.failed());
  EXPECT_EQ(reporter_.first()->checker, "proxy.dead_client_ends");
}

TEST_F(ProxyCheckerTest, QueueingAddsFortyFiveSecondsAtMost) {
  Park(10);
  checker_.AfterStep(0, 1, LocalClock(), 0, TimerFired{TimerId::kProxy, 100 * kSecond}, Effects());
  Renew(45 * kSecond + 20);
  ASSERT_FALSE(reporter_.failed());
  Renew(45 * kSecond + 21);
  EXPECT_TRUE(reporter_.failed());
}

}  // namespace
}  // namespace bramah::sim
