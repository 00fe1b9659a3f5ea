#include "sim/check/causes/deadlines/timer_checker.h"

#include <string>

#include "core/zk/store/transaction.h"
#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class TimerCheckerTest : public ScriptedSteps {
 protected:
  std::string MasterSteps(Time at) {
    checker_.AfterReplicaStep(OfReplica(at));
    return Reported();
  }
  std::string ClientDials(Time at) {
    checker_.AfterClientStep(OfClient(at, TimerFired{TimerId::kConnect}));
    return Reported();
  }
  // The date equals the master's clock, and the master has no credit for waits.
  std::string SegmentArrives(Time at) {
    const v1::ZkSegment segment;
    Deliver arrival = Arrival(2, segment);
    arrival.date_ms = at / kMillisecond;
    const ProcessStep step = OfReplica(at, arrival);
    checker_.AfterReplicaStep(step);
    checker_.CheckTtls(step, [](Time) { return Duration{0}; });
    return Reported();
  }

  // Gives the master a cell that was never restored, and in which a ZooKeeper session has made `write`.
  void ServeZnodes(const zk::Transaction& write) {
    cell::Applied applied;
    Probes probes;
    zookeeper_cell_.Apply(LogIndex(1), 0, cell::SetFeatures(v1::FEATURE_ZOOKEEPER | v1::FEATURE_ZOOKEEPER_EXTRAS), applied,
                          probes);
    v1::Command command;
    command.set_kind(v1::ZOOKEEPER);
    command.set_contents(zk::Encoded({.kind = zk::Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = 4'000}));
    zookeeper_cell_.Apply(LogIndex(2), 0, command, applied, probes);
    command.set_session(2);
    command.set_contents(zk::Encoded(write));
    zookeeper_cell_.Apply(LogIndex(3), 0, command, applied, probes);
    ASSERT_EQ(applied.outcome.code(), v1::OK);
    ASSERT_EQ(applied.zookeeper.error, zk::Error::kOk);
    server_.cell = &zookeeper_cell_;
  }

  const cell::Limits limits_ = {};
  cell::Cell zookeeper_cell_{&limits_, 0};
  TimerChecker checker_{&settings_};
};

TEST_F(TimerCheckerTest, AnIdleMasterEndsALockDelayThatHasPassed) {
  cell_.Do(cell::Delayed(cell::OpenPath(session_, 1, 1, "/l", cell::kFile), 2 * kSecond));
  cell_.Do(cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE));
  cell_.Do(cell::Expire(session_));
  server_.held_since = 0;
  EXPECT_EQ(MasterSteps(0), "");
  server_.held_since = kNever;
  EXPECT_EQ(MasterSteps(10 * kSecond), "");
  EXPECT_EQ(MasterSteps(12 * kSecond), "");
  EXPECT_EQ(MasterSteps(13 * kSecond), "cause.feature/lock_delay_ends");
}

TEST_F(TimerCheckerTest, AnEmptiedContainerGoesWithinTwoPeriods) {
  using zk::Operation;
  ServeZnodes({.operations = {{.kind = Operation::kCreate, .flags = Operation::kContainer, .path = "/c"},
                              {.kind = Operation::kCreate, .path = "/c/a"},
                              {.kind = Operation::kDelete, .path = "/c/a"}}});
  settings_.reap_every = 30 * kSecond;
  EXPECT_EQ(MasterSteps(0), "");
  EXPECT_EQ(MasterSteps(59 * kSecond), "");
  EXPECT_EQ(MasterSteps(61 * kSecond), "cause.feature/container_reaped");
}

TEST_F(TimerCheckerTest, AZnodeGoesWithinASecondOfItsTtl) {
  using zk::Operation;
  ServeZnodes({.operations = {{.kind = Operation::kCreate, .flags = Operation::kTtl, .path = "/t", .ttl_ms = 5'000}}});
  EXPECT_EQ(SegmentArrives(0), "");
  EXPECT_EQ(SegmentArrives(6 * kSecond), "");
  EXPECT_EQ(SegmentArrives(7 * kSecond), "cause.feature/ttl_reaped");
}

TEST_F(TimerCheckerTest, AJeopardyEndsWithItsGracePeriod) {
  client_.state = client::SessionState::kJeopardy;
  EXPECT_EQ(ClientDials(kSecond), "");
  EXPECT_EQ(ClientDials(46 * kSecond), "");
  EXPECT_EQ(ClientDials(47 * kSecond), "cause.timeout");
}

}  // namespace
}  // namespace bramah::sim
