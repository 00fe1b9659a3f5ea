#include "sim/check/causes/compaction_checker.h"

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

using CompactionCheckerTest = ScriptedSteps;

TEST_F(CompactionCheckerTest, OnlyABusyDiskExplainsALongLog) {
  settings_.snapshot_after_entries = 10;
  CompactionChecker checker(&settings_);
  server_.applied = LogIndex(11);
  out().Disk(Lane(), 1, {});
  checker.AfterStep(OfReplica(0));
  checker.AfterStep(OfReplica(10 * kSecond, DiskDone{}));
  EXPECT_EQ(Reported(), "");
  checker.AfterStep(OfReplica(13 * kSecond));
  EXPECT_EQ(Reported(), "cause.feature/compaction");
}

TEST_F(CompactionCheckerTest, ALargeSnapshotThatWasReadAtTheStartAllowsALongerLog) {
  settings_.snapshot_after_entries = 10;
  CompactionChecker checker(&settings_);
  out().Disk(Lane(), 1, {{.kind = FileOp::kRead, .file = {FileKind::kSnapshot, 1}, .length = 1 << 20}});
  checker.AfterStep(OfReplica(0));
  server_.applied = LogIndex(11);
  checker.AfterStep(OfReplica(0, DiskDone{}));
  checker.AfterStep(OfReplica(13 * kSecond));
  EXPECT_EQ(Reported(), "");
}

TEST_F(CompactionCheckerTest, EntriesThatAreAppliedDuringASnapshotBeginNoOther) {
  settings_.snapshot_after_entries = 10;
  CompactionChecker checker(&settings_);
  server_.role = replica::Role::kLeader;
  out().Event(CoreEvent::kSnapshotTaken).index = server_.applied = LogIndex(10);
  out().Disk(Lane(), 1, {});
  checker.AfterStep(OfReplica(0));
  server_.applied = LogIndex(30);
  checker.AfterStep(OfReplica(kSecond, DiskDone{}));
  checker.AfterStep(OfReplica(10 * kSecond));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::sim
