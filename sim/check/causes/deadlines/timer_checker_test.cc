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
  EXPECT_EQ(MasterSteps(13 * kSecond), "cause.feature");
}

TEST_F(TimerCheckerTest, AnEmptiedContainerGoesWithinTwoPeriods) {
  using zk::Operation;
  const cell::Limits limits;
  cell::Cell state(&limits, 0);
  cell::Applied applied;
  Probes probes;
  state.Apply(LogIndex(1), 0, cell::SetFeatures(v1::FEATURE_ZOOKEEPER), applied, probes);
  v1::Command command;
  command.set_kind(v1::ZOOKEEPER);
  command.set_contents(zk::Encoded({.kind = zk::Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = 4'000}));
  state.Apply(LogIndex(2), 0, command, applied, probes);
  command.set_session(2);
  command.set_contents(zk::Encoded({.operations = {{.kind = Operation::kCreate, .flags = Operation::kContainer, .path = "/c"},
                                                   {.kind = Operation::kCreate, .path = "/c/a"},
                                                   {.kind = Operation::kDelete, .path = "/c/a"}}}));
  state.Apply(LogIndex(3), 0, command, applied, probes);
  ASSERT_EQ(applied.outcome.code(), v1::OK);
  ASSERT_EQ(applied.zookeeper.error, zk::Error::kOk);
  server_.cell = &state;
  settings_.reap_every = 30 * kSecond;
  EXPECT_EQ(MasterSteps(0), "");
  EXPECT_EQ(MasterSteps(59 * kSecond), "");
  EXPECT_EQ(MasterSteps(61 * kSecond), "cause.feature");
}

TEST_F(TimerCheckerTest, AJeopardyEndsWithItsGracePeriod) {
  client_.state = client::SessionState::kJeopardy;
  EXPECT_EQ(ClientDials(kSecond), "");
  EXPECT_EQ(ClientDials(46 * kSecond), "");
  EXPECT_EQ(ClientDials(47 * kSecond), "cause.timeout");
}

}  // namespace
}  // namespace bramah::sim
