// One directed scenario per storage rule about snapshots, and about their lane beside the log's.
#include <algorithm>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/base/keyed.h"
#include "core/storage/format.h"
#include "core/storage/testing/recovery_fixture.h"
#include "gtest/gtest.h"

namespace bramah::storage {
namespace {

TEST_F(RecoveryTest, ST15_SnapshotAboveTheDurableLogIsAMistake) {
  const CheckHandler old_handler = SetCheckHandler([](const CheckFailure&) { throw std::logic_error("check"); });
  driver_.Append(1, {MakeEntry(1, "a")});
  EXPECT_THROW(driver_.SaveSnapshot(MakeSnapshot(1, 1, "state")), std::logic_error);
  SetCheckHandler(old_handler);
}

TEST_F(RecoveryTest, ST15_CrashAnywhereInAnInstallLeavesTheOldLogOrTheSnapshot) {
  AppendDurably(1, {MakeEntry(1, "a"), MakeEntry(1, "b"), MakeEntry(1, "c")});
  driver_.SetVote({Term(5), ReplicaId(2), 0});
  driver_.RunAll();
  const TestDisk start = disk_;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    disk_ = start;
    driver_.BootFully(1);
    driver_.RunAll();
    driver_.InstallSnapshot(MakeSnapshot(2, 5, "installed"));
    for (uint64_t ops = Below(Draw(seed, 9, 9, 9), 30); ops > 0; --ops) {
      if (!driver_.RunOp(Lane::kBulk)) driver_.RunOp(Lane::kLog);
    }
    const bool done = !storage().saving();
    CrashMachine(Fate::kRandom, seed);
    const Recovered recovered = Boot();
    if (recovered.snapshot.has_value()) {
      ASSERT_EQ(recovered.snapshot->state.Whole().view(), "installed");
      ASSERT_EQ(PayloadsOf(recovered), Payloads());
      ASSERT_EQ(storage().durable_index(), LogIndex(2));
      AppendDurably(3, {MakeEntry(5, "next")});
      CrashMachine();
      ASSERT_EQ(PayloadsOf(Boot()), (Payloads{"next"}));
    } else {
      ASSERT_FALSE(done);
      ASSERT_EQ(PayloadsOf(recovered), (Payloads{"a", "b", "c"}));
    }
  }
}

// The name of an installed snapshot was read, and is not durable: two more crashes come while the log is started behind it.
TEST_F(RecoveryTest, ST15_LogIsNotStartedBehindASnapshotThatMayBeLost) {
  AppendDurably(1, {MakeEntry(1, "a"), MakeEntry(1, "b"), MakeEntry(1, "c")});
  driver_.SaveSnapshot(MakeSnapshot(2, 1, "saved"));
  driver_.RunAll();
  driver_.InstallSnapshot(MakeSnapshot(9, 5, "installed"));
  ASSERT_TRUE(driver_.RunUntil(Lane::kBulk, FileOp::kSyncDir, FileKind::kSnapshot));
  driver_.FailOp(Lane::kBulk, DiskError::kSyncIo);
  for (int ops = 0; ops < 40; ++ops) {
    TestDisk disk = disk_;
    TestDriver driver(&options_, {"cell", ReplicaId(1), 0, 0}, &disk);
    driver.Boot(1);
    for (int i = 0; i < ops; ++i) driver.RunOp(Lane::kBulk);
    disk.Crash(Fate::kLost, 0);
    driver.BootFully();
    ASSERT_TRUE(driver.storage().ready()) << ops << " " << driver.halt()->detail;
    const std::string state(driver.storage().TakeRecovered().snapshot->state.Whole().view());
    ASSERT_TRUE(state == "saved" || state == "installed") << state;
  }
}

TEST_F(RecoveryTest, ST17_OldSnapshotAndLogStayUntilTheNewOneWasReadBack) {
  for (uint64_t i = 1; i <= 30; ++i) AppendDurably(i, {MakeEntry(1, std::string(500, 'x'))});
  driver_.SaveSnapshot(MakeSnapshot(10, 1, "ten"));
  driver_.RunAll();
  const size_t before = driver_.history().size();
  driver_.SaveSnapshot(MakeSnapshot(20, 1, "twenty"));
  driver_.RunAll();
  std::vector<FileOp::Kind> kinds;
  for (size_t i = before; i < driver_.history().size(); ++i) kinds.push_back(driver_.history()[i].kind);
  const auto read = std::find(kinds.begin(), kinds.end(), FileOp::kRead);
  const auto unlink = std::find(kinds.begin(), kinds.end(), FileOp::kUnlink);
  ASSERT_NE(read, kinds.end());
  ASSERT_NE(unlink, kinds.end());
  EXPECT_LT(read, unlink);
  EXPECT_FALSE(disk_.Has({FileKind::kSnapshot, 10}));
}

TEST_F(RecoveryTest, ST17_SnapshotThatReadsBackDifferentlyStopsTheReplicaAndCostsNothing) {
  AppendDurably(1, {MakeEntry(1, "a"), MakeEntry(1, "b")});
  driver_.SaveSnapshot(MakeSnapshot(1, 1, "one"));
  driver_.RunAll();
  driver_.SaveSnapshot(MakeSnapshot(2, 1, "two"));
  ASSERT_TRUE(driver_.RunUntil(Lane::kBulk, FileOp::kRead, FileKind::kSnapshot));
  Flip({FileKind::kSnapshot, 2}, disk_.Contents({FileKind::kSnapshot, 2}).size() - 1);
  driver_.RunAll();
  ASSERT_TRUE(driver_.halt().has_value());
  EXPECT_EQ(driver_.halt()->why, HaltReason::kDiskFailure);
  const Recovered recovered = Boot();
  EXPECT_EQ(recovered.snapshot->state.Whole().view(), "one");
  EXPECT_EQ(PayloadsOf(recovered), (Payloads{"b"}));
}

TEST_F(RecoveryTest, ST17_DamagedOnlySnapshotIsRefused) {
  for (uint64_t i = 1; i <= 30; ++i) AppendDurably(i, {MakeEntry(1, std::string(500, 'x'))});
  driver_.SaveSnapshot(MakeSnapshot(29, 1, "state"));
  driver_.RunAll();
  const FileId file{FileKind::kSnapshot, 29};
  const std::string whole = disk_.Contents(file);
  for (uint64_t offset = 0; offset < whole.size(); ++offset) {
    Flip(file, offset);
    ExpectRefused(HaltReason::kCorruptSnapshot);
    disk_.Put(file, whole.substr(0, offset));
    ExpectRefused(HaltReason::kCorruptSnapshot);
    disk_.Put(file, whole);
  }
  disk_.Put(file, whole + "x");
  ExpectRefused(HaltReason::kCorruptSnapshot);
}

TEST_F(RecoveryTest, ST17_CrashAnywhereInASaveLosesNothing) {
  for (uint64_t i = 1; i <= 20; ++i) AppendDurably(i, {MakeEntry(1, std::string(500, 'x'))});
  driver_.SaveSnapshot(MakeSnapshot(10, 1, "ten"));
  driver_.RunAll();
  const TestDisk start = disk_;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    disk_ = start;
    driver_.BootFully(1);
    driver_.RunAll();
    driver_.SaveSnapshot(MakeSnapshot(19, 1, "nineteen"));
    for (uint64_t ops = Below(Draw(seed, 9, 9, 9), 20); ops > 0; --ops) driver_.RunOp(Lane::kBulk);
    const bool done = !storage().saving();
    CrashMachine(Fate::kRandom, seed);
    const Recovered recovered = Boot();
    ASSERT_TRUE(recovered.snapshot.has_value());
    const LogIndex index = recovered.snapshot->meta.index;
    ASSERT_TRUE(index == LogIndex(19) || (!done && index == LogIndex(10)));
    ASSERT_EQ(index.value() + recovered.entries.size(), 20u);
  }
}

// ---------------------------------------------------------------------------------------------------------------- lanes

TEST_F(RecoveryTest, ST18_LogDoesNotWaitForASnapshot) {
  AppendDurably(1, {MakeEntry(1, "a")});
  driver_.SaveSnapshot(MakeSnapshot(1, 1, std::string(3 << 20, 's')));
  ASSERT_TRUE(driver_.Busy(Lane::kBulk));
  driver_.Append(2, {MakeEntry(1, "b")});
  driver_.SetVote({Term(2), ReplicaId(2), 0});
  while (driver_.RunBatch(Lane::kLog)) {
  }
  EXPECT_EQ(storage().durable_index(), LogIndex(2));
  EXPECT_EQ(storage().Need(Term(2), LogIndex(2)), After());
  EXPECT_TRUE(storage().saving());
}

enum class StartsOver : uint8_t { kEmptyLog, kUnmarkedLog, kInstallation, kInterruptedInstallation };
class SupersededLogTest : public RecoveryTest, public ::testing::WithParamInterface<StartsOver> {
 protected:
  // Supersedes the first segment by a log with the entry "promised". Returns the disk as it is if no removal became durable.
  TestDisk Supersede() {
    const bool installs = GetParam() >= StartsOver::kInstallation;
    if (GetParam() != StartsOver::kEmptyLog) AppendDurably(1, {MakeEntry(1, "old")});
    if (installs) Idle();
    TestDisk unremoved = disk_;
    const size_t before = driver_.history().size();
    if (installs) {
      driver_.InstallSnapshot(MakeSnapshot(9, 1, "state"));
      while (driver_.RunOp(Lane::kBulk)) {
        if (disk_.Has({FileKind::kSnapshot, 9})) break;
      }
    }
    if (GetParam() != StartsOver::kInstallation) Boot();
    driver_.RunAll();
    AppendDurably(installs ? 10 : 1, {MakeEntry(1, "promised")});
    for (size_t i = before; i < driver_.history().size(); ++i) {
      const FileOp& op = driver_.history()[i];
      Blob read;
      if (op.kind != FileOp::kUnlink) unremoved.Execute(op, &read);
    }
    return unremoved;
  }
};

TEST_P(SupersededLogTest, ST07_DoesNotHideTheLossOfTheCurrentOne) {
  const TestDisk unremoved = Supersede();
  disk_ = unremoved;
  EXPECT_EQ(PayloadsOf(Boot()), Payloads{"promised"});

  disk_ = unremoved;
  ASSERT_TRUE(disk_.Has(kFirstSegment));
  for (const FileInfo& file : disk_.List()) {
    if (FindLast(file.id, "promised") != std::string::npos) disk_.Remove(file.id);
  }
  ExpectRefused(HaltReason::kCorruptLog);
}

TEST_P(SupersededLogTest, DamageToItCostsNoEntryAndNoSpace) {
  const TestDisk unremoved = Supersede();
  const std::string& whole = unremoved.Contents(kFirstSegment);
  for (size_t at = 0; at < whole.size(); at += kBlockBytes / 8) {
    std::string flipped = whole;
    flipped[at] ^= 1;
    for (const std::string& damaged : {flipped, whole.substr(0, at)}) {
      SCOPED_TRACE(::testing::Message() << "at " << at << " of " << damaged.size());
      disk_ = unremoved;
      disk_.Put(kFirstSegment, damaged);
      const size_t before = driver_.history().size();
      ASSERT_EQ(PayloadsOf(Boot()), Payloads{"promised"});
      driver_.RunAll();
      EXPECT_FALSE(disk_.Has(kFirstSegment));
      for (size_t i = before; i < driver_.history().size(); ++i) {
        const FileOp& op = driver_.history()[i];
        if (op.kind != FileOp::kWrite || op.file != kFirstSegment) continue;
        EXPECT_LE(op.offset + op.bytes.size(), damaged.size());
      }
    }
  }
}

INSTANTIATE_TEST_SUITE_P(EachWay, SupersededLogTest,
                         ::testing::Values(StartsOver::kEmptyLog, StartsOver::kUnmarkedLog, StartsOver::kInstallation,
                                           StartsOver::kInterruptedInstallation));

}  // namespace
}  // namespace bramah::storage
