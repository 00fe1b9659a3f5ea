#include "sim/check/operator/lineage_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "core/cell/cell.h"
#include "sim/check/testing/fake_replica.h"
#include "sim/check/testing/witness_text.h"

namespace bramah::sim {
namespace {

// A master of term 1 has acknowledged entry 5 at time 10.
class LineageCheckerTest : public testing::Test {
 protected:
  LineageCheckerTest() {
    replica_.Lead(1, kR1);
    replica_.view().phase = replica::Phase::kServing;
    replica_.view().cell = &cell_;
    replica_.view().configuration = &configuration_;
    Effects effects;
    auto& reply = effects.Send<v1::Reply>(ConnId(1));
    reply.set_applied_index(5);
    reply.mutable_outcome()->set_seq(1);
    checker_.AfterStep(10, kR1, replica_.Step(), effects);
  }
  void Serve(uint64_t term, uint64_t applied) {
    replica_.Lead(term, kR1);
    replica_.Apply(applied);
    Effects effects;
    effects.Event(CoreEvent::kMasterServing);
    checker_.AfterStep(20, kR1, replica_.Step(), effects);
  }
  std::string Fired() const { return reporter_.first().value_or(Violation()).checker; }

  Reporter reporter_;
  LineageChecker checker_{&reporter_};
  FakeReplica replica_;
  cell::Limits limits_;
  cell::Cell cell_{&limits_, 1};
  v1::Configuration configuration_;
};

TEST_F(LineageCheckerTest, ALaterMasterHasEveryAcknowledgedEntry) {
  Serve(2, 5);
  EXPECT_EQ(Fired(), "");
  Serve(3, 4);
  EXPECT_EQ(Fired(), "cell.acknowledged_writes");
  EXPECT_EQ(WitnessText(reporter_), "10: the cell acknowledges entry 5");
}

TEST_F(LineageCheckerTest, ABackupHasWhatWasAcknowledgedBeforeItBegan) {
  checker_.BackedUp(30, 9, 0, LogIndex(4));
  EXPECT_EQ(Fired(), "");
  checker_.BackedUp(30, 11, 0, LogIndex(4));
  EXPECT_EQ(Fired(), "cell.acknowledged_writes");
  EXPECT_EQ(WitnessText(reporter_), "10: the cell acknowledges entry 5");
}

TEST_F(LineageCheckerTest, ARestoreMayLoseWritesButNotRepeatAnIncarnation) {
  reporter_.Grant(Excuse::kLossyRestore, Subject::Cell(), 0);
  checker_.Restored(30, 2, 0, LogIndex(4), {});
  EXPECT_EQ(Fired(), "");
  checker_.Restored(40, 2, 0, LogIndex(4), {});
  EXPECT_EQ(Fired(), "cell.incarnation");
}

TEST_F(LineageCheckerTest, ARestoredCellHasTheFilesOfItsBackup) {
  cell::NodeView file;
  file.path = "/saved";
  checker_.Restored(30, 2, 0, LogIndex(5), {SavedFile{file}});
  Serve(1, 5);
  EXPECT_EQ(Fired(), "cell.acknowledged_writes");
}

TEST_F(LineageCheckerTest, ARestoredCellKeepsItsReadAcls) {
  std::vector<SavedFile> files = SavedFilesOf(cell_);
  checker_.Restored(30, 2, 0, LogIndex(5), files);
  Serve(1, 5);
  EXPECT_EQ(Fired(), "");
  files[0].node.acl_read = "staff";
  checker_.Restored(40, 3, 0, LogIndex(5), files);
  Serve(1, 5);
  EXPECT_EQ(Fired(), "cell.acknowledged_writes");
}

TEST_F(LineageCheckerTest, ARestoredCellOpensOnlyAfterItsWait) {
  checker_.StaysClosed(21);
  Serve(2, 5);
  EXPECT_EQ(Fired(), "cell.incarnation");
}

TEST_F(LineageCheckerTest, ARestoredCellOpensToZooKeeperClientsOnlyAfterTheirLongestTimeout) {
  Effects effects;
  effects.Event(CoreEvent::kApplied).command = v1::ZOOKEEPER;
  checker_.StaysClosedToZooKeeper(21);
  Serve(2, 5);
  checker_.AfterStep(21, kR1, replica_.Step(), effects);
  EXPECT_EQ(Fired(), "");
  checker_.StaysClosedToZooKeeper(23);
  checker_.AfterStep(22, kR1, replica_.Step(), effects);
  EXPECT_EQ(Fired(), "cell.incarnation");
}

TEST_F(LineageCheckerTest, ARestoredCellInheritsLockDelays) {
  cell::NodeView lock;
  lock.path = "/held";
  lock.ephemeral = true;
  lock.lock.holders.push_back({SessionId(1), HandleId(1), RequestSeq(1), kSecond});
  checker_.Restored(30, 2, 0, LogIndex(5), {SavedFile{lock}});
  Serve(1, 5);
  EXPECT_EQ(Fired(), "lock.delay");
}

TEST_F(LineageCheckerTest, AReplicaWithAnAcknowledgedWriteKnowsItsCell) {
  replica_.Install(5, 1);
  Effects effects;
  effects.Event(CoreEvent::kRecovered);
  checker_.AfterStep(20, kR1, replica_.Step(), effects);
  EXPECT_EQ(Fired(), "cell.incarnation");
}

}  // namespace
}  // namespace bramah::sim
