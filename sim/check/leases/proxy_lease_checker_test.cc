#include "sim/check/leases/proxy_lease_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/check/leases/testing/step_script.h"

namespace bramah::sim {
namespace {

using testing::HasSubstr;

// The park lease lasts until 1,500 and the cache lease until 1,050. Session 7 is parked, and its KeepAlive came at 1,030.
class ProxyLeaseCheckerTest : public testing::Test, protected StepScript {
 protected:
  static constexpr uint64_t kUplink = 1;

  ProxyLeaseCheckerTest() {
    Send<v1::Relay>("renewal {}", kUplink);
    EXPECT_EQ(At(1'000), "");
    Receive<v1::Relay>("renewal { lease_ns: 1000 cache_ns: 100 }", kUplink);
    EXPECT_EQ(At(1'010), "");
    Receive<v1::Relay>("channel: 2 keep_alive_reply { session: 7 nonce: 1 lease_ns: 1000 parking: 5 }", kUplink);
    Send<v1::KeepAliveReply>("session: 7 nonce: 1 lease_ns: 1000");
    EXPECT_EQ(At(1'020), "");
    Receive<v1::KeepAlive>("session: 7 nonce: 2");
    EXPECT_EQ(At(1'030), "");
  }
  std::string At(Time now) { return Play(now, checker_); }
  std::string Grant(const std::string& terms = "hold_ns: 70 lease_ns: 400") {
    Send<v1::KeepAliveReply>("session: 7 nonce: 2 " + terms);
    return At(1'100);
  }

  ProxyLeaseChecker checker_{kHalvingSettings};
};

TEST_F(ProxyLeaseCheckerTest, AGrantLiesWithinTheParkLeaseAndReportsATrueHold) {
  EXPECT_EQ(Grant(), "");
  EXPECT_THAT(Grant("lease_ns: 401"), HasSubstr("of its park lease left"));
  EXPECT_THAT(Grant("hold_ns: 71"), HasSubstr("reports a hold"));
}

TEST_F(ProxyLeaseCheckerTest, ARecallEndsTheParkingThatItNames) {
  Receive<v1::Relay>("channel: 2 recalled: 4", kUplink);
  EXPECT_EQ(Grant(), "");
  Receive<v1::Relay>("channel: 2 recalled: 5", kUplink);
  EXPECT_THAT(Grant(), HasSubstr("not parked"));
}

TEST_F(ProxyLeaseCheckerTest, ANewConnectionEndsAllParkings) {
  Send<v1::Relay>("renewal {}", kUplink + 2);
  EXPECT_THAT(Grant(), HasSubstr("not parked"));
}

TEST_F(ProxyLeaseCheckerTest, AnUnreliableClockEndsAllParkings) {
  TrustClock(false);
  EXPECT_THAT(Grant(), HasSubstr("not parked"));
}

TEST_F(ProxyLeaseCheckerTest, ALapseWaitsForTheLastPromise) {
  EXPECT_EQ(Grant(), "");
  Send<v1::Relay>("channel: 2 lapsed: 5", kUplink);
  EXPECT_THAT(At(1'499), HasSubstr("lease.proxy: reports a lapse"));
}

TEST_F(ProxyLeaseCheckerTest, TheCacheIsUsedOnlyWithinItsLease) {
  Happen(CoreEvent::kProxyHit);
  EXPECT_EQ(At(1'049), "");
  Happen(CoreEvent::kProxyHit);
  EXPECT_THAT(At(1'050), HasSubstr("without a cache lease"));
}

}  // namespace
}  // namespace bramah::sim
