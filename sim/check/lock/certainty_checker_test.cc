#include "sim/check/lock/certainty_checker.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/base/incarnation.h"
#include "sim/check/testing/witness_text.h"

namespace bramah::sim {
namespace {

// Client 1 was certain of the lock until 1,000, and has heard at 200 that it is gone.
class CertaintyCheckerTest : public testing::Test {
 protected:
  void SetUp() override {
    CellCounts({1, 2});
    Step(100, 1, {Held(v1::SHARED)});
    Step(200, 1, {});
  }
  void CellCounts(const std::vector<uint64_t>& sessions) {
    cell::LockView lock;
    for (const uint64_t session : sessions) {
      lock.holders.emplace_back().session = SessionId(session);
      lock.holders.back().handle = HandleId(1);
    }
    checker_.Look(IncarnationOf(SessionId(1)), {lock});
  }
  static client::HeldLock Held(v1::LockMode mode) { return {"/a", HandleId(1), mode, Position(1), RequestSeq(1)}; }
  void Step(Time at, uint32_t client, const std::vector<client::HeldLock>& held, Duration lease_left = 900) {
    client::ClientView view;
    view.state = client::SessionState::kActive;
    view.session = SessionId(client);
    view.lease_end = at + lease_left;
    view.held = &held;
    checker_.AfterStep(at, client, view);
  }
  void Apply(v1::CommandKind kind, uint32_t client) {
    CoreEvent applied;
    applied.command = kind;
    applied.effect = true;
    applied.session = SessionId(client);
    applied.handle = HandleId(1);
    checker_.Applied(applied);
  }
  std::string Fired() const { return reporter_.first().value_or(Violation()).checker; }

  Reporter reporter_;
  CertaintyChecker checker_{{LocalClock(), LocalClock()}, &reporter_};
};

TEST_F(CertaintyCheckerTest, FindsABeliefInALockThatTheCellDoesNotCount) {
  CellCounts({2});
  Step(300, 1, {Held(v1::SHARED)});
  EXPECT_EQ(Fired(), "lock.certainty");
}

TEST_F(CertaintyCheckerTest, FindsABeliefBeforeTheCellHasGrantedAnyLock) {
  CertaintyChecker checker({LocalClock()}, &reporter_);
  const std::vector<client::HeldLock> held = {Held(v1::EXCLUSIVE)};
  client::ClientView view;
  view.state = client::SessionState::kActive;
  view.session = SessionId(uint64_t{1} << 48);
  view.lease_end = 1'000;
  view.held = &held;
  checker.AfterStep(100, 1, view);
  EXPECT_EQ(Fired(), "lock.certainty");
}

TEST_F(CertaintyCheckerTest, FindsASuccessorWithinThatTime) {
  checker_.Removed(SessionId(2), "/a");
  checker_.Removed(SessionId(1), "/b");
  Step(999, 2, {Held(v1::EXCLUSIVE)});
  EXPECT_EQ(Fired(), "lock.certainty");
  EXPECT_EQ(WitnessText(reporter_), "100: c1 is certain of its lock until 0.000001s");
}

TEST_F(CertaintyCheckerTest, AcceptsOneAfterTheHolderHasRemovedTheNode) {
  checker_.Removed(SessionId(1), "/a");
  Step(300, 2, {Held(v1::EXCLUSIVE)});
  EXPECT_EQ(Fired(), "");
}

TEST_F(CertaintyCheckerTest, AcceptsOneAfterIt) {
  Step(1'000, 2, {Held(v1::EXCLUSIVE)});
  EXPECT_EQ(Fired(), "");
}

TEST_F(CertaintyCheckerTest, AClockThatIsSlowedLaterDoesNotProlongThePromise) {
  checker_.ClockChanged(1, {.drift_ppm = -500'000, .offset = 100});
  Step(1'000, 2, {Held(v1::EXCLUSIVE)});
  EXPECT_EQ(Fired(), "");
}

TEST_F(CertaintyCheckerTest, AClockThatIsSpedUpLaterDoesNotShortenIt) {
  checker_.ClockChanged(1, {.drift_ppm = 500'000, .offset = -100});
  Step(999, 2, {Held(v1::EXCLUSIVE)});
  EXPECT_EQ(Fired(), "lock.certainty");
}

TEST_F(CertaintyCheckerTest, ALeaseIsAPromiseUntilItsLastInstant) {
  Step(500, 2, {Held(v1::EXCLUSIVE)}, 0);
  EXPECT_EQ(Fired(), "");
  Step(500, 2, {Held(v1::EXCLUSIVE)}, 1);
  EXPECT_EQ(Fired(), "lock.certainty");
}

TEST_F(CertaintyCheckerTest, AcceptsOneThatSharesTheLock) {
  Step(300, 2, {Held(v1::SHARED)});
  EXPECT_EQ(Fired(), "");
}

TEST_F(CertaintyCheckerTest, AcceptsOneAfterTheHoldersOwnRelease) {
  Apply(v1::RELEASE, 1);
  Step(300, 2, {Held(v1::EXCLUSIVE)});
  EXPECT_EQ(Fired(), "");
}

}  // namespace
}  // namespace bramah::sim
