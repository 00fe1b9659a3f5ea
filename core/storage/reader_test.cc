#include "core/storage/reader.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/testing/recovery_fixture.h"

namespace bramah::storage {
namespace {

class ReaderTest : public RecoveryTest {
 protected:
  // Over two segments, with an entry that is superseded.
  void SetUp() override {
    RecoveryTest::SetUp();
    AppendDurably(1, {MakeEntry(1, "one"), MakeEntry(1, "two"), MakeEntry(1, "lost")});
    for (const uint64_t index : {3, 4, 5, 6}) AppendDurably(index, {MakeEntry(2, std::to_string(index))});
  }

  void RunDisk() {
    driver_.Flush();
    driver_.RunAll();
  }

  Payloads Read(uint64_t first, uint64_t evicted) {
    Reader& reader = storage().reader();
    reader.DropEntries();
    reader.SetEvicted(LogIndex(), LogIndex(evicted));
    EXPECT_TRUE(reader.Entries(ReplicaId(2), LogIndex(first)).empty());
    RunDisk();
    Payloads payloads;
    for (const raft::Entry& entry : reader.Entries(ReplicaId(2), LogIndex(first))) payloads.emplace_back(entry.payload());
    return payloads;
  }

  void Save() {
    driver_.SaveSnapshot(snapshot_);
    RunDisk();
  }

  std::optional<Rope> ReadState() {
    const StoredSnapshot stored{snapshot_.meta, snapshot_.state.size(), snapshot_.state.checksum()};
    EXPECT_FALSE(storage().reader().TakeState(stored).has_value());
    RunDisk();
    return storage().reader().TakeState(stored);
  }

  const raft::Snapshot snapshot_ = MakeSnapshot(6, 2, std::string(2 * kSnapshotChunkBytes, 's') + "end");
  const FileId snapshot_file_{FileKind::kSnapshot, 6};
};

TEST_F(ReaderTest, ReadsEvictedEntriesAlsoAfterRestarts) {
  for (int boot = 0; boot < 3; ++boot) {
    EXPECT_EQ(Read(2, 6), (Payloads{"two", "3", "4", "5", "6"}));
    EXPECT_EQ(Read(1, 1), Payloads{"one"});
    if (boot == 1) Idle();
    CrashMachine();
    Boot();
  }
}

TEST_F(ReaderTest, ASnapshotRemovesNoSegmentOfEvictedEntries) {
  storage().reader().SetEvicted(LogIndex(), LogIndex(2));
  Save();
  EXPECT_EQ(Read(1, 2), (Payloads{"one", "two"}));
  storage().reader().SetEvicted(LogIndex(6), LogIndex(6));
  RunDisk();
  EXPECT_FALSE(disk_.Has(kFirstSegment));
}

// [ST-21]
TEST_F(ReaderTest, ASnapshotReplacesADamagedSegmentEvenIfItIsTheCurrentOne) {
  AppendDurably(7, {MakeEntry(2, "seven")});
  Idle();
  const auto holds = [this](const FileInfo& file) { return disk_.Contents(file.id).find("seven") != std::string::npos; };
  const std::vector<FileInfo> files = disk_.List();
  const FileId damaged = std::find_if(files.begin(), files.end(), holds)->id;
  Flip(damaged, FindLast(damaged, "seven"));
  EXPECT_EQ(Read(7, 7), Payloads());
  EXPECT_EQ(driver_.events(), std::vector{CoreEvent::kFileDamaged});
  EXPECT_TRUE(storage().NeedsHealing(LogIndex(7)));
  driver_.SaveSnapshot(MakeSnapshot(7, 2, "state"));
  RunDisk();
  EXPECT_TRUE(storage().WantsSegmentsBack());
  storage().reader().SetEvicted(LogIndex(7), LogIndex(7));
  RunDisk();
  EXPECT_FALSE(disk_.Has(damaged));
  EXPECT_FALSE(storage().NeedsHealing(LogIndex(8)));
  EXPECT_EQ(Boot().first, LogIndex(8));
}

TEST_F(ReaderTest, ReadsAStateInParts) {
  Save();
  EXPECT_EQ(ReadState(), snapshot_.state);
}

TEST_F(ReaderTest, ASnapshotOfTheSameIndexReplacesADamagedOrTruncatedOne) {
  Save();
  for (const bool truncated : {false, true}) {
    truncated ? disk_.Put(snapshot_file_, disk_.Contents(snapshot_file_).substr(0, 1'000))
              : Flip(snapshot_file_, FindLast(snapshot_file_, "end"));
    EXPECT_FALSE(ReadState().has_value());
    EXPECT_TRUE(storage().NeedsHealing(LogIndex(6)));
    Save();
    EXPECT_FALSE(storage().NeedsHealing(LogIndex(6)));
    EXPECT_EQ(storage().reader().TakeState({snapshot_.meta}), snapshot_.state);
  }
  EXPECT_EQ(driver_.events(), std::vector(2, CoreEvent::kFileDamaged));
  EXPECT_TRUE(Boot().snapshot.has_value());
}

TEST_F(ReaderTest, AnUnreadableFileCountsAsDamagedAndGoesAfterItsSuccessorIsVerified) {
  Save();
  AppendDurably(7, {MakeEntry(2, "7")});
  EXPECT_FALSE(storage().reader().TakeState({snapshot_.meta, snapshot_.state.size()}).has_value());
  driver_.Flush();
  driver_.FailOp(Lane::kBulk, DiskError::kReadIo);
  ASSERT_TRUE(storage().NeedsHealing(LogIndex(7)));
  driver_.SaveSnapshot(MakeSnapshot(7, 2, "state"));
  ASSERT_TRUE(driver_.RunUntil(Lane::kBulk, FileOp::kRead, FileKind::kSnapshot));
  EXPECT_TRUE(disk_.Has(snapshot_file_));
  RunDisk();
  EXPECT_FALSE(disk_.Has(snapshot_file_));
}

}  // namespace
}  // namespace bramah::storage
