#include "sim/causes/snapshot_duty.h"

#include "gtest/gtest.h"
#include "sim/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

using SnapshotDutyTest = ScriptedSteps;

TEST_F(SnapshotDutyTest, OnlyABusyDiskExplainsALongLog) {
  plan_.mutable_knobs()->set_snapshot_after_entries(10);
  SnapshotDuty duty(plan_.knobs(), &reporter_);
  server_.applied = LogIndex(11);
  out().Disk(Lane(), 1, {});
  duty.AfterStep(OfReplica(0));
  duty.AfterStep(OfReplica(10 * kSecond, DiskDone{}));
  EXPECT_EQ(Reported(), "");
  duty.AfterStep(OfReplica(13 * kSecond));
  EXPECT_EQ(Reported(), "cause.feature");
}

TEST_F(SnapshotDutyTest, EntriesThatAreAppliedDuringASnapshotBeginNoOther) {
  plan_.mutable_knobs()->set_snapshot_after_entries(10);
  SnapshotDuty duty(plan_.knobs(), &reporter_);
  server_.role = replica::Role::kLeader;
  out().Event(CoreEvent::kSnapshotTaken).index = server_.applied = LogIndex(10);
  out().Disk(Lane(), 1, {});
  duty.AfterStep(OfReplica(0));
  server_.applied = LogIndex(30);
  duty.AfterStep(OfReplica(kSecond, DiskDone{}));
  duty.AfterStep(OfReplica(10 * kSecond));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::sim
