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

}  // namespace
}  // namespace bramah::sim
