#include "sim/check/leases/client_lease_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/check/leases/testing/step_script.h"

namespace bramah::sim {
namespace {

using testing::StartsWith;

// A KeepAlive was sent at 1,000 and again at 1,100.
class ClientLeaseCheckerTest : public testing::Test, protected StepScript {
 protected:
  ClientLeaseCheckerTest() {
    view_.session = SessionId(7);
    for (const Time now : {1'000, 1'100}) {
      Send<v1::KeepAlive>("session: 7 nonce: 1 caches: true");
      EXPECT_EQ(At(now), "");
    }
  }
  std::string At(Time now) { return Play(now, checker_, view_); }
  std::string Believe(Time until, const std::string& request = "session: 7 nonce: 1") {
    Receive<v1::KeepAliveReply>(request + " hold_ns: 100 lease_ns: 900");
    view_.lease_end = until;
    return At(1'200);
  }

  ClientLeaseChecker checker_{kHalvingSettings};
  client::ClientView view_;
};

TEST_F(ClientLeaseCheckerTest, ALeaseCountsFromTheFirstTransmissionLessTheDrift) {
  EXPECT_EQ(Believe(1'500), "");
  EXPECT_THAT(Believe(1'501), StartsWith("lease.session"));
}

TEST_F(ClientLeaseCheckerTest, AResponseToAnotherRequestJustifiesNothing) {
  EXPECT_THAT(Believe(1'201, "session: 7 nonce: 2"), StartsWith("lease.session"));
}

TEST_F(ClientLeaseCheckerTest, AnUnreliableClockEndsTheLeaseAndVoidsEarlierRequests) {
  EXPECT_EQ(Believe(1'500), "");
  TrustClock(false);
  EXPECT_THAT(At(1'200), StartsWith("lease.session"));
  view_.lease_end = 1'200;
  TrustClock(true);
  EXPECT_EQ(At(1'200), "");
  EXPECT_THAT(Believe(1'500), StartsWith("lease.session"));
}

TEST_F(ClientLeaseCheckerTest, ALapsedHolderAsksTheNewMasterBeforeItBelieves) {
  const std::vector<client::HeldLock> held = {{"/a", HandleId(1), v1::EXCLUSIVE, Position(1), RequestSeq(1)}};
  view_.held = &held;
  view_.epoch = Epoch(2);
  EXPECT_EQ(At(1'150), "");
  view_.state = client::SessionState::kActive;
  EXPECT_THAT(Believe(1'500), StartsWith("lease.session: believes"));
  Send<v1::Request>("id: 5 command { kind: GET_STAT handle: 1 }");
  Receive<v1::Reply>("id: 4 epoch: 2");
  EXPECT_THAT(At(1'240), StartsWith("lease.session: believes"));
  Receive<v1::Reply>("id: 5 epoch: 2");
  EXPECT_EQ(At(1'250), "");
}

TEST_F(ClientLeaseCheckerTest, ALockThatAnOpenGotBeforeALapseIsBelievedOnlyIfItIsAcquiredAnew) {
  std::vector<client::HeldLock> held;
  view_.held = &held;
  Send<v1::Request>("id: 4 command { kind: OPEN handle: 1 mode: EXCLUSIVE }");
  Send<v1::Request>("id: 5 command { kind: OPEN handle: 2 mode: EXCLUSIVE }");
  EXPECT_EQ(At(1'140), "");
  view_.epoch = Epoch(2);
  EXPECT_EQ(At(1'150), "");
  view_.state = client::SessionState::kActive;
  Send<v1::Request>("id: 6 command { kind: RELEASE handle: 1 }");
  Send<v1::Request>("id: 7 command { kind: ACQUIRE handle: 1 }");
  EXPECT_EQ(Believe(1'500), "");
  held = {{"/a", HandleId(1), v1::EXCLUSIVE, Position(1), RequestSeq(1)}};
  EXPECT_EQ(At(1'210), "");
  held.push_back({"/b", HandleId(2), v1::EXCLUSIVE, Position(2), RequestSeq(2)});
  EXPECT_THAT(At(1'220), StartsWith("lease.session: believes in /b"));
}

TEST_F(ClientLeaseCheckerTest, TheCacheIsUsedOnlyWithinItsLease) {
  Send<v1::Ping>("number: 1 session: 7");
  EXPECT_EQ(Believe(1'500), "");
  Receive<v1::Ping>("number: 1 reply: true cache_ns: 40");
  view_.cache_end = 1'221;
  EXPECT_THAT(At(1'210), StartsWith("lease.cache: relies"));
  view_.cache_end = 1'220;
  Happen(CoreEvent::kCacheHit);
  EXPECT_EQ(At(1'219), "");
  Happen(CoreEvent::kCacheHit);
  EXPECT_THAT(At(1'220), StartsWith("lease.cache: answers"));
}

}  // namespace
}  // namespace bramah::sim
