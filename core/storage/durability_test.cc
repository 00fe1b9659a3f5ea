// Logs that are synced later than they are confirmed: what may be lost then, and that it is noticed.
#include <algorithm>
#include <string>
#include <vector>

#include "core/storage/storage.h"
#include "core/storage/testing/test_disk.h"
#include "gtest/gtest.h"

namespace bramah::storage {
namespace {

class DurabilityTest : public ::testing::Test {
 protected:
  void Start(Durability durability) {
    options_.durability = durability;
    driver_.BootFully();
    driver_.RunAll();
  }
  Storage& storage() { return driver_.storage(); }
  void Append(uint64_t index) {
    driver_.Append(index, {MakeEntry(1, std::to_string(index))});
    driver_.RunBatch(Lane::kLog);
  }
  size_t SyncsOfLog() const {
    return static_cast<size_t>(std::count_if(driver_.history().begin(), driver_.history().end(), [](const FileOp& op) {
      return op.kind == FileOp::kSyncData && op.file.kind == FileKind::kSegment;
    }));
  }
  void CutPower() {
    disk_.Crash(TestDisk::Fate::kLost, 0);
    driver_.RestartMachine();
    driver_.BootFully(2);
  }
  std::vector<std::string> Recovered() { return PayloadsOf(storage().TakeRecovered()); }

  Options options_{64 * kBlockBytes, 10 * kMillisecond};
  TestDisk disk_;
  TestDriver driver_{&options_, {"test", ReplicaId(2), 0, 0}, &disk_};
};

TEST_F(DurabilityTest, AnEntryCountsWhenItIsWritten) {
  Start(Durability::kNo);
  const size_t before = SyncsOfLog();
  Append(1);
  EXPECT_EQ(storage().durable_index(), LogIndex(1));
  EXPECT_EQ(storage().Need(Term(0), LogIndex(1)), After());
  driver_.Advance(60 * kSecond);
  driver_.RunAll();
  EXPECT_EQ(SyncsOfLog(), before);
}

TEST_F(DurabilityTest, AVoteIsSyncedAllTheSame) {
  Start(Durability::kNo);
  driver_.SetVote({Term(4), ReplicaId(3), 0});
  const After after = storage().Need(Term(4), LogIndex(0));
  ASSERT_TRUE(driver_.RunUntil(Lane::kLog, FileOp::kSyncData, FileKind::kVote));
  EXPECT_FALSE(driver_.Completed(after));
}

TEST_F(DurabilityTest, EverySecondTheLogIsSynced) {
  Start(Durability::kEverySecond);
  const size_t before = SyncsOfLog();
  for (uint64_t index = 1; index <= 10; ++index) Append(index);
  driver_.Advance(kSecond - 1);
  EXPECT_EQ(SyncsOfLog(), before);
  driver_.Advance(1);
  driver_.RunAll();
  EXPECT_EQ(SyncsOfLog(), before + 1);
  disk_.Crash(TestDisk::Fate::kLost, 0);
  driver_.BootFully(2);  // as if the machine had not gone down: else it would not say what it has
  EXPECT_EQ(Recovered().size(), 10u);
}

TEST_F(DurabilityTest, AProcessThatDiesLosesNothing) {
  Start(Durability::kNo);
  for (uint64_t index = 1; index <= 300; ++index) {
    Append(index);
    driver_.RunAll();  // prepares segments, too
  }
  driver_.BootFully(2);
  ASSERT_TRUE(storage().ready()) << driver_.halt()->detail;
  EXPECT_EQ(Recovered().size(), 300u);
}

TEST_F(DurabilityTest, AReplicaWhoseMachineWentDownCountsNoMore) {
  Start(Durability::kEverySecond);
  Append(1);
  CutPower();
  ASSERT_TRUE(driver_.halt().has_value());
  EXPECT_EQ(driver_.halt()->why, HaltReason::kLostPromise);
  options_.durability = Durability::kAlways;
  driver_.BootFully(3);
  ASSERT_TRUE(driver_.halt().has_value()) << "another setting brings nothing back";
}

TEST_F(DurabilityTest, WhatRemainsIsTheLogUpToSomeEntry) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    disk_ = TestDisk();
    Start(seed % 2 == 0 ? Durability::kNo : Durability::kEverySecond);
    for (uint64_t index = 1; index <= 200; ++index) {
      Append(index);
      driver_.Advance(20 * kMillisecond);
      if (index % 16 == seed % 16) driver_.RunAll();
    }
    disk_.Crash(TestDisk::Fate::kRandom, seed);
    driver_.BootFully(2);
    ASSERT_TRUE(storage().ready()) << driver_.halt()->detail;
    const std::vector<std::string> left = Recovered();
    for (size_t i = 0; i < left.size(); ++i) ASSERT_EQ(left[i], std::to_string(i + 1)) << seed;
    if (seed % 2 == 1) {
      EXPECT_GE(left.size(), 100u) << seed;
    }
  }
}

TEST_F(DurabilityTest, WhoIsStoppedProperlyLosesNothing) {
  for (const Durability durability : {Durability::kEverySecond, Durability::kNo}) {
    disk_ = TestDisk();
    Start(durability);
    driver_.Append(1, {MakeEntry(1, "a")});
    storage().SyncForStop();
    driver_.Append(2, {MakeEntry(1, "b")});
    EXPECT_TRUE(storage().syncing_for_stop());
    driver_.RunAll();
    EXPECT_FALSE(storage().syncing_for_stop());
    Append(3);
    CutPower();
    ASSERT_TRUE(storage().ready()) << driver_.halt()->detail;
    EXPECT_EQ(Recovered().size(), 3u);
  }
}

TEST_F(DurabilityTest, WhatIsUnderWayWhenItIsStoppedIsSyncedToo) {
  Start(Durability::kNo);
  driver_.Append(1, {MakeEntry(1, "a")});
  storage().SyncForStop();
  driver_.Flush();
  while (driver_.RunBatch(Lane::kBulk)) {
  }
  driver_.RunAll();
  EXPECT_FALSE(storage().syncing_for_stop());
  CutPower();
  ASSERT_TRUE(storage().ready()) << driver_.halt()->detail;
  EXPECT_EQ(Recovered().size(), 1u);
}

TEST_F(DurabilityTest, WhatIsWrittenDuringASyncNeedsAnother) {
  options_.idle_mark_after = 60 * kSecond;
  Start(Durability::kEverySecond);
  Append(1);
  driver_.Advance(kSecond);
  ASSERT_TRUE(driver_.Busy(Lane::kBulk));
  Append(2);
  const size_t before = SyncsOfLog();
  driver_.RunAll();
  driver_.Advance(kSecond);
  driver_.RunAll();
  EXPECT_EQ(SyncsOfLog(), before + 2);
}

TEST_F(DurabilityTest, ANewSegmentDoesNotVouchForAnUnsyncedMark) {
  Start(Durability::kEverySecond);
  Append(1);
  for (int second = 0; second < 2; ++second) {
    driver_.Advance(kSecond);
    driver_.RunAll();
  }
  storage().SyncForStop();
  driver_.Flush();
  driver_.RunAll();
  driver_.Append(2, {MakeEntry(1, std::string(61 * kBlockBytes, 'b'))});
  // The batch, the header and then the roll record are written.
  for (int write = 0; write < 3; ++write) {
    ASSERT_TRUE(driver_.RunUntil(Lane::kLog, FileOp::kWrite, FileKind::kSegment));
    driver_.RunOp(Lane::kLog);
  }
  CutPower();
  ASSERT_TRUE(storage().ready()) << driver_.halt()->detail;
  EXPECT_EQ(Recovered().size(), 2u);
}

TEST_F(DurabilityTest, TheNextStartMayBeAnotherSetting) {
  Start(Durability::kNo);
  Append(1);
  Start(Durability::kAlways);
  ASSERT_TRUE(storage().ready());
  EXPECT_EQ(Recovered().size(), 1u);
  CutPower();
  ASSERT_TRUE(storage().ready()) << driver_.halt()->detail;
  EXPECT_EQ(Recovered().size(), 1u);
}

// What was confirmed may be gone though the next start would still read it [ST-02].
TEST_F(DurabilityTest, ALogThatCouldNotBeSyncedCountsNoMore) {
  Start(Durability::kEverySecond);
  Append(1);
  driver_.Advance(kSecond);
  ASSERT_TRUE(driver_.RunUntil(Lane::kBulk, FileOp::kSyncData, FileKind::kSegment));
  driver_.FailOp(Lane::kBulk, DiskError::kNoSpace);
  ASSERT_TRUE(driver_.halt().has_value());
  EXPECT_EQ(driver_.halt()->why, HaltReason::kDiskFailure);
  EXPECT_NE(driver_.halt()->detail.find("; replace this member"), std::string::npos) << driver_.halt()->detail;
  disk_.Execute(driver_.NextOp(Lane::kBulk), nullptr);
  driver_.BootFully(2);
  ASSERT_TRUE(driver_.halt().has_value());
  EXPECT_EQ(driver_.halt()->why, HaltReason::kLostPromise);
}

}  // namespace
}  // namespace bramah::storage
