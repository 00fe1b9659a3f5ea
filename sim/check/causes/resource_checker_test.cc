#include "sim/check/causes/resource_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class ResourceCheckerTest : public ScriptedSteps {
 protected:
  void AppendEntries(int count) {
    for (; count > 0; --count) log_.Append(raft::Entry(Term(1), 0, raft::EntryKind::kCommand, std::string(1'000, 'x')));
  }
  // r1 leads three members with a lease, and gives it up one step later.
  std::string StepDownAt(Time at) {
    server_.role = replica::Role::kLeader;
    server_.authority_until = at + 1;
    server_.configuration = &members_;
    checker_.AfterStep(OfReplica(at));
    server_.role = replica::Role::kFollower;
    server_.authority_until = 0;
    checker_.AfterStep(OfReplica(at));
    return Reported();
  }

  v1::Configuration members_;
  ResourceChecker checker_{{.replicas = 3, .volume_bytes = 160'000, .resident_bytes = 5'000}};
};

TEST_F(ResourceCheckerTest, ABacklogBeyondItsPartOfTheVolumeIsReported) {
  AppendEntries(12);
  checker_.AfterStep(OfReplica(0));
  EXPECT_EQ(Reported(), "");
  AppendEntries(2);
  checker_.AfterStep(OfReplica(kSecond));
  EXPECT_EQ(Reported(), "resource.memory");
}

TEST_F(ResourceCheckerTest, AFollowerMustEvictWhatItHasAppliedAndWritten) {
  AppendEntries(8);
  server_.applied = server_.durable = LogIndex(8);
  checker_.AfterStep(OfReplica(0));
  checker_.AfterStep(OfReplica(kSecond));
  EXPECT_EQ(Reported(), "resource.memory");
  log_.Evict(LogIndex(8), 5'000);
  checker_.AfterStep(OfReplica(2 * kSecond));
  EXPECT_EQ(Reported(), "");
}

TEST_F(ResourceCheckerTest, AnEvictionIsDueOnlyAtTheEndOfABatchOfInputs) {
  AppendEntries(8);
  server_.applied = server_.durable = LogIndex(8);
  checker_.AfterStep(OfReplica(0));
  const v1::ZkSegment segment;
  checker_.AfterStep(OfReplica(kSecond, Deliver{ConnId(2), {MessageKind::kZkSegment, &segment}}));
  EXPECT_EQ(Reported(), "");
  checker_.AfterStep(OfReplica(kSecond));
  EXPECT_EQ(Reported(), "resource.memory");
}

TEST_F(ResourceCheckerTest, AStateBeyondAQuarterOfTheVolumeIsReported) {
  ASSERT_EQ(cell_.Do(cell::OpenPath(session_, 1, 1, "/f", cell::kFile, std::string(40'000, 'x'))), v1::OK);
  checker_.AfterStep(OfReplica(0));
  EXPECT_EQ(Reported(), "");
  ASSERT_EQ(cell_.Do(cell::Set(session_, 2, 1, std::string(43'000, 'x'))), v1::OK);
  checker_.AfterStep(OfReplica(kSecond));
  EXPECT_EQ(Reported(), "resource.disk");
}

TEST_F(ResourceCheckerTest, ASnapshotFarBeyondAQuarterOfTheVolumeIsReported) {
  for (const uint64_t bytes : {45'000, 45'001}) {
    out().Disk(Lane::kBulk, 1, {{.kind = FileOp::kWrite, .file = {FileKind::kSnapshotTmp, 1}, .length = bytes}});
    checker_.AfterStep(OfReplica(0));
    EXPECT_EQ(Reported(), bytes == 45'000 ? "" : "resource.disk/snapshot");
  }
}

TEST_F(ResourceCheckerTest, OnlyABusyDiskExplainsEntriesThatWaitForLong) {
  AppendEntries(1);
  out().Disk(Lane::kLog, 1, {});
  Time at = 0;
  for (; at < 10 * kSecond; at += kSecond / 10) checker_.AfterStep(OfReplica(at));
  checker_.AfterStep(OfReplica(at, DiskDone{Lane::kLog, 1, {}}));
  EXPECT_EQ(Reported(), "");
  for (; at < 16 * kSecond; at += kSecond / 10) checker_.AfterStep(OfReplica(at));
  EXPECT_EQ(Reported(), "resource.log_lag");
}

TEST_F(ResourceCheckerTest, OtherBatchesMustNotOvertakeTheLogForEver) {
  AppendEntries(1);
  out().Disk(Lane::kBulk, 1, {});
  checker_.AfterStep(OfReplica(0));
  for (Ticket ticket = 1; ticket <= 49; ++ticket) {
    EXPECT_EQ(Reported(), "");
    out().Disk(Lane::kBulk, ticket + 1, {});
    checker_.AfterStep(OfReplica(0, DiskDone{Lane::kBulk, ticket, {}}));
  }
  EXPECT_EQ(Reported(), "resource.log_lag");
}

TEST_F(ResourceCheckerTest, ALeaderGivesUpItsLeaseOnlyForAStalledDiskAndALivingMajority) {
  members_.set_election_min_ns(kSecond);
  for (const uint32_t id : {1, 2, 3}) members_.add_members()->set_id(id);
  checker_.Heard(0, 2);
  checker_.Heard(0, 3);
  EXPECT_EQ(StepDownAt(kSecond), "cause.halt/step_down");
  AppendEntries(1);
  EXPECT_EQ(StepDownAt(2 * kSecond), "");
  checker_.Heard(4 * kSecond, 2);
  EXPECT_EQ(StepDownAt(4 * kSecond), "cause.halt/step_down");
}

TEST_F(ResourceCheckerTest, ALeaderKeepsItsLeaseIfTheOthersAreNoElectionQuorum) {
  checker_ = ResourceChecker({.replicas = 3, .resident_bytes = 5'000, .quorums = {.election = 3}});
  members_.set_election_min_ns(kSecond);
  for (const uint32_t id : {1, 2, 3}) members_.add_members()->set_id(id);
  checker_.Heard(0, 2);
  checker_.Heard(0, 3);
  AppendEntries(1);
  EXPECT_EQ(StepDownAt(2 * kSecond), "cause.halt/step_down");
}

TEST_F(ResourceCheckerTest, ALeaderMustNotLoseItsLeaseBecauseAFollowersResponseWaitsForTheDisk) {
  for (const uint32_t id : {1, 2, 3}) members_.add_members()->set_id(id);
  AppendEntries(2);
  server_.configuration = &members_;
  server_.term = Term(1);
  server_.durable = LogIndex(1);
  const auto take = [this](uint32_t number, Time at, const Input& input = TimerFired{}) {
    ProcessStep step = OfReplica(at, input);
    step.number = number;
    checker_.AfterStep(step);
  };
  for (const bool waits : {false, true}) {
    checker_ = ResourceChecker({.replicas = 3, .resident_bytes = 5'000});
    server_.role = replica::Role::kFollower;
    out().Send<v1::AppendReply>(ConnId(2), After{waits ? 1u : 0u, 0}).set_round(1);
    const v1::AppendRequest request;
    take(2, 0, Arrival(2, request));
    server_.role = replica::Role::kLeader;
    server_.authority_until = kSecond;
    take(1, 0);
    server_.role = replica::Role::kFollower;
    server_.authority_until = 0;
    take(1, 2 * kSecond);
    EXPECT_EQ(Reported(), waits ? "cause.halt/step_down" : "");
  }
}

TEST_F(ResourceCheckerTest, ALateSyncIsDueAfterASecondOfAnIdleDisk) {
  checker_ = ResourceChecker({.replicas = 1, .resident_bytes = 5'000, .syncs_every_second = true});
  AppendEntries(1);
  server_.durable = LogIndex(1);
  Time at = 0;
  for (; at <= 1'500 * kMillisecond; at += 100 * kMillisecond) checker_.AfterStep(OfReplica(at));
  EXPECT_EQ(Reported(), "");
  checker_.AfterStep(OfReplica(at));
  EXPECT_EQ(Reported(), "resource.log_lag");

  FileOp sync;
  sync.kind = FileOp::kSyncData;
  sync.file.kind = FileKind::kSegment;
  out().Disk(Lane::kLog, 1, {sync});
  checker_.AfterStep(OfReplica(at));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::sim
