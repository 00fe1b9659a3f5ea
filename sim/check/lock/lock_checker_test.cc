// What is checked of the replicated state: lock.mutual_exclusion, lock.generation and state.digest.
#include "sim/check/lock/lock_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/check/raft/digest_checker.h"
#include "sim/check/testing/witness_text.h"

#include "core/cell/testing/test_cell.h"

namespace bramah::sim {
namespace {

using cell::HolderView;
using cell::LockView;

LockView Held(v1::LockMode mode, uint64_t generation, std::vector<uint64_t> sessions) {
  LockView lock;
  lock.path = "/a";
  lock.instance = Position(3);
  lock.mode = mode;
  lock.generation = Position(generation);
  for (const uint64_t session : sessions) lock.holders.push_back({SessionId(session), HandleId(1), RequestSeq(1)});
  return lock;
}

class LockCheckerTest : public testing::Test {
 protected:
  LockCheckerTest() : limits_(), cell_(&limits_, 0) {
    for (const uint64_t index : {1, 2}) {
      v1::Command create;
      create.set_kind(v1::CREATE_SESSION);
      create.set_nonce_low(index);
      cell_.Apply(LogIndex(index), 1, create, applied_, probes_);
      EXPECT_EQ(applied_.outcome.code(), v1::OK);
    }
  }
  void Check(const std::vector<LockView>& locks) { checker_.CheckLocks(++now_, ReplicaId(1), locks, &cell_); }
  std::string Fired() const { return reporter_.failed() ? reporter_.first()->checker : ""; }

  Reporter reporter_;
  LockChecker checker_{&reporter_};
  cell::Limits limits_;
  cell::Cell cell_;
  cell::Applied applied_;
  Probes probes_;
  Time now_ = 0;
};

TEST_F(LockCheckerTest, ARemovalWithoutForceEndsOnlyItsOwnOrANamedHold) {
  cell::TestCell cell;
  cell.Apply(cell::NewEpoch({1, 2}));
  const uint64_t holder = cell.Session();
  cell.Apply(cell::OpenPath(holder, 1, 1, "/f", cell::kFile));
  cell.Apply(cell::AcquireOf(holder, 2, 1, v1::EXCLUSIVE));
  const auto removed_by = [&](uint64_t session, const v1::Command& command) {
    CoreEvent removal;
    removal.command = v1::DELETE_FREE_AT;
    removal.effect = true;
    removal.session = SessionId(session);
    removal.instance = cell.Lock("/f").instance;
    checker_.BeforeChange(1, removal, command, cell.cell());
    return Fired();
  };
  v1::Command fenced;
  fenced.add_guards()->set_sequencer(cell.Read(v1::GET_SEQUENCER, holder, 1).sequencer());
  EXPECT_EQ(removed_by(holder, {}), "");
  EXPECT_EQ(removed_by(holder + 1, fenced), "");
  EXPECT_EQ(removed_by(holder + 1, {}), "lock.removal");
}

TEST_F(LockCheckerTest, AcceptsHoldersOneAfterTheOtherAndSharedOnesTogether) {
  Check({Held(v1::EXCLUSIVE, 10, {1})});
  Check({Held(v1::EXCLUSIVE, 12, {2})});
  Check({Held(v1::SHARED, 14, {1})});
  Check({Held(v1::SHARED, 14, {1, 2})});
  Check({Held(v1::SHARED, 14, {2})});
  EXPECT_EQ(Fired(), "");
}

TEST_F(LockCheckerTest, TwoExclusiveHolders) {
  Check({Held(v1::EXCLUSIVE, 10, {1, 2})});
  EXPECT_EQ(Fired(), "lock.mutual_exclusion");
}

TEST_F(LockCheckerTest, AFreeLockWithAHolder) {
  Check({Held(v1::FREE, 10, {1})});
  EXPECT_EQ(Fired(), "lock.mutual_exclusion");
}

TEST_F(LockCheckerTest, AHolderWhoseSessionIsGone) {
  Check({Held(v1::SHARED, 10, {1, 99})});
  EXPECT_EQ(Fired(), "lock.mutual_exclusion");
}

TEST_F(LockCheckerTest, AGenerationThatFalls) {
  Check({Held(v1::EXCLUSIVE, 12, {1})});
  Check({Held(v1::EXCLUSIVE, 12, {1})});
  Check({Held(v1::EXCLUSIVE, 10, {2})});
  EXPECT_EQ(Fired(), "lock.generation");
  EXPECT_EQ(WitnessText(reporter_), "1: the cell grants generation 12");
}

TEST_F(LockCheckerTest, AGenerationForTwoHolds) {
  Check({Held(v1::EXCLUSIVE, 12, {1})});
  Check({Held(v1::EXCLUSIVE, 12, {2})});
  EXPECT_EQ(Fired(), "lock.generation");
}

// ------------------------------------------------------------------------------------------------------------- ephemerals

// ----------------------------------------------------------------------------------------------------------------- digest

// [C-77]
TEST(DigestCheckerTest, ComparesReplicasAtEqualAppliedIndexes) {
  Reporter reporter;
  DigestChecker checker(2, &reporter);
  const cell::Limits limits;
  cell::Cell a(&limits, 0);
  cell::Cell b(&limits, 0);
  cell::Applied applied;
  Probes probes;
  v1::Command create;
  create.set_kind(v1::CREATE_SESSION);
  create.set_nonce_low(1);
  replica::ServerView view;
  view.ready = true;
  const auto step = [&](uint32_t replica, cell::Cell& cell, uint64_t index) {
    cell.Apply(LogIndex(index), 1, create, applied, probes);
    view.applied = LogIndex(index);
    view.cell = &cell;
    checker.AfterStep(static_cast<Time>(10 * index + replica), ReplicaId(replica), view);
    checker.Recheck(1, ReplicaId(replica), view);
  };
  step(1, a, 1);
  step(2, b, 1);
  EXPECT_FALSE(reporter.failed());
  create.set_nonce_low(2);
  step(1, a, 2);
  create.set_nonce_low(3);
  step(2, b, 2);
  ASSERT_TRUE(reporter.failed());
  EXPECT_EQ(reporter.first()->checker, "state.digest");
  EXPECT_EQ(WitnessText(reporter), "21: r1 applies index 2");
}

}  // namespace
}  // namespace bramah::sim
