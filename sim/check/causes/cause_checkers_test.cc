// Tests of the rules that CauseCheckers checks itself. The checkers that it calls have tests of their own.
#include "sim/check/causes/cause_checkers.h"

#include <cstdint>
#include <string>
#include <vector>

#include "core/client/calls/cache.h"
#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"
#include "sim/check/cell_replay.h"

namespace bramah::sim {
namespace {

class CauseCheckersTest : public ScriptedSteps {
 protected:
  // The checkers learn the client's session from its first step. That step leaves out the handshake, the events and the
  // timers of a real opening, so what the checkers of clients report about it is dropped.
  CauseCheckersTest() {
    server_.configuration = &configuration_;
    client_.held = &held_;
    client_.watches = &watches_;
    client_.cache = &cache_;
    client_.record = &cell_record_;
    checkers_.AfterClientStep(OfClient(0));
    reporter_ = Reporter();
  }

  // Applies a command in the cell, and lets the replay catch up. Returns the outcome.
  v1::Outcome Commit(const v1::Command& command) {
    EXPECT_EQ(cell_.Do(command), v1::OK);
    server_.applied = LogIndex(cell_.index());
    const auto ignore = [](const AppliedEntry&, const cell::Cell&) {};
    replay_.Follow(OfReplica(0), ignore, ignore);
    return cell_.applied().outcome;
  }

  // The application calls `command` and gets `outcome`. Returns what that makes the checkers report.
  std::string Answer(v1::Command command, const v1::Outcome& outcome) {
    if (command.kind() == v1::OPEN) command.clear_handle();
    const CallId call(++calls_made_);
    checkers_.Called(1, 0, {call, &command});
    checkers_.Answered(0, {ProcessName::kClient, 1}, call, outcome);
    return Reported();
  }

  // The application opens /l as handle 1, and acquires its lock.
  void AcquireLock() {
    const v1::Command open = cell::OpenPath(session_, 1, 1, "/l", cell::kFile);
    EXPECT_EQ(Answer(open, Commit(open)), "");
    const v1::Command acquire = cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE);
    EXPECT_EQ(Answer(acquire, Commit(acquire)), "");
  }

  std::string ReleaseFindsNoLock() {
    v1::Outcome outcome;
    outcome.set_code(v1::LOCK_NOT_HELD);
    outcome.set_handle(1);
    return Answer(cell::ReleaseOf(session_, 4, 1), outcome);
  }

  std::string ReplicaAllowsLeasesOf(Duration lease_max) {
    server_.phase = replica::Phase::kNone;
    server_.lease_max = lease_max;
    checkers_.AfterReplicaStep(OfReplica(0));
    return Reported();
  }

  // Shows the checkers an entry after which the cell has the client's session.
  void CountSession() {
    const v1::Command command = cell::ExpireDelays();
    CoreEvent event;
    event.kind = CoreEvent::kApplied;
    const ProcessStep step = OfReplica(0);
    const AppliedEntry entry{0, ReplicaId(1), command, event, {}, step.effects};
    checkers_.BeforeEntry(step, entry, cell_.cell());
    checkers_.AfterEntry(entry, cell_.cell());
  }

  v1::Configuration configuration_;
  std::vector<client::HeldLock> held_;
  std::vector<client::Watch> watches_;
  client::Cache cache_;
  v1::CellRecord cell_record_;
  CellReplay replay_{&settings_.limits};
  CauseCheckers checkers_{&settings_, &replay_, disrupted_, &reporter_};
  uint64_t calls_made_ = 0;
};

TEST_F(CauseCheckersTest, WithoutSessionsOnlyTheConfiguredLeaseIsAllowed) {
  EXPECT_EQ(ReplicaAllowsLeasesOf(12 * kSecond), "");
  EXPECT_EQ(ReplicaAllowsLeasesOf(12 * kSecond + 1), "cause.limit");
}

TEST_F(CauseCheckersTest, ASessionExplainsEightTimesTheSpacingOfKeepAlives) {
  settings_.keepalive_spacing = 2 * kSecond;
  settings_.margin = 5 * kSecond;
  CountSession();
  EXPECT_EQ(ReplicaAllowsLeasesOf(21 * kSecond), "");
  EXPECT_EQ(ReplicaAllowsLeasesOf(21 * kSecond + 1), "cause.limit");
}

TEST_F(CauseCheckersTest, NoLoadExplainsALeaseOfMoreThanAMinute) {
  settings_.keepalive_spacing = 100 * kSecond;
  CountSession();
  EXPECT_EQ(ReplicaAllowsLeasesOf(60 * kSecond), "");
  EXPECT_EQ(ReplicaAllowsLeasesOf(60 * kSecond + 1), "cause.limit");
}

TEST_F(CauseCheckersTest, AnOpenYieldsAHandleWithTheOptionsThatItAskedFor) {
  const v1::Command open = cell::OpenPath(session_, 1, 1, "/f", cell::kFile);
  const v1::Outcome opened = Commit(open);
  EXPECT_EQ(Answer(open, opened), "");
  EXPECT_EQ(Answer(cell::OpenPath(session_, 2, 1, "/f", /*flags=*/0), opened), "cache.premise");
  EXPECT_EQ(Answer(cell::OpenPath(session_, 3, 1, "/f", cell::kFile | v1::OPEN_CHANGE_ACL), opened), "cache.premise");
  EXPECT_EQ(Answer(cell::Delayed(open, kSecond), opened), "cache.premise");
}

TEST_F(CauseCheckersTest, AHolderIsNotToldThatItHoldsNothing) {
  AcquireLock();
  EXPECT_EQ(ReleaseFindsNoLock(), "cause.lock");
}

TEST_F(CauseCheckersTest, AReleaseMayFindNoLockAfterTheNodeWasRemoved) {
  AcquireLock();
  const v1::Command remove = cell::DeleteOf(session_, 3, 1);
  EXPECT_EQ(Answer(remove, Commit(remove)), "");
  EXPECT_EQ(ReleaseFindsNoLock(), "");
}

}  // namespace
}  // namespace bramah::sim
