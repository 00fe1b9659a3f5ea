#include "core/storage/inspection.h"

#include <algorithm>
#include <bit>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "core/storage/format.h"
#include "core/storage/testing/recovery_fixture.h"
#include "gtest/gtest.h"

namespace bramah::storage {
namespace {

class InspectionTest : public RecoveryTest {
 protected:
  Inspection Look() const {
    const std::vector<FileInfo> files = disk_.List();
    std::vector<Blob> contents;
    for (const FileInfo& file : files) contents.emplace_back(disk_.Contents(file.id));
    return Inspect(files, contents);
  }
  static Payloads PayloadsIn(const Inspection& found) {
    Payloads payloads;
    for (const raft::Entry& entry : found.entries) payloads.emplace_back(entry.payload());
    return payloads;
  }
  // Three entries that are known to be durable, in the first segment.
  void WriteThree() {
    AppendDurably(1, {MakeEntry(1, "entry 1"), MakeEntry(1, "entry 2"), MakeEntry(1, "entry 3")});
    Idle();
  }
  // One more in the first segment, one in the next.
  void WriteTwoMore() {
    for (const uint64_t index : {4, 5}) AppendDurably(index, {MakeEntry(1, "more")});
  }
  void Lose(FileId file, std::string_view how) {
    if (how == "removed") disk_.Remove(file);
    if (how == "emptied") disk_.Put(file, "");
    if (how == "flipped") Flip(file, 10);
  }
  void ExpectOnly(const Inspection& found, Remark::Kind kind, FileId file) {
    EXPECT_TRUE(found.refusals.empty());
    ASSERT_EQ(found.remarks.size(), 1u);
    EXPECT_EQ(found.remarks[0].kind, kind);
    EXPECT_EQ(found.remarks[0].file, file);
  }
};

TEST_F(InspectionTest, TellsWhoseItIsAndWhatAReplicaWouldStartWith) {
  driver_.SetVote({Term(3), ReplicaId(2), 0});
  driver_.RunAll();
  WriteThree();
  const Inspection found = Look();
  EXPECT_TRUE(found.refusals.empty());
  EXPECT_TRUE(found.remarks.empty());
  EXPECT_EQ(found.version, kDirectoryVersion);
  EXPECT_EQ(found.identity->cell, "cell");
  EXPECT_EQ(found.identity->member, ReplicaId(1));
  EXPECT_EQ(found.hard->term, Term(3));
  EXPECT_EQ(found.hard->vote, ReplicaId(2));
  EXPECT_FALSE(found.snapshot.has_value());
  EXPECT_EQ(found.first, LogIndex(1));
  EXPECT_EQ(PayloadsIn(found), (Payloads{"entry 1", "entry 2", "entry 3"}));
}

TEST_F(InspectionTest, ADamagedDirectoryHasOnlyEntriesThatAgreeWithItsSnapshot) {
  WriteThree();
  const TestDisk before = disk_;
  for (const uint64_t term : {1, 2}) {
    disk_ = before;
    Boot();
    driver_.SaveSnapshot(MakeSnapshot(2, term, "state"));
    driver_.RunAll();
    for (const uint64_t slot : {0, 1}) disk_.Put({FileKind::kVote, slot}, "damaged");
    const Inspection found = Look();
    ASSERT_FALSE(found.refusals.empty());
    EXPECT_EQ(PayloadsIn(found), term == 1 ? Payloads{"entry 3"} : Payloads{});
  }
}

TEST_F(InspectionTest, TellsWhatSegmentsAreThereFor) {
  WriteThree();
  WriteTwoMore();
  const std::vector<StoredSegment> segments = Look().segments;
  ASSERT_EQ(segments.size(), 3u);
  EXPECT_EQ(segments[0].use, StoredSegment::Use::kLog);
  EXPECT_EQ(segments[0].first, LogIndex(1));
  EXPECT_EQ(segments[0].last, LogIndex(4));
  EXPECT_EQ(segments[1].use, StoredSegment::Use::kLog);
  EXPECT_EQ(segments[1].first, LogIndex(5));
  EXPECT_EQ(segments[2].use, StoredSegment::Use::kSpare);
  EXPECT_FALSE(segments[2].first);
}

TEST_F(InspectionTest, TellsOfTheSnapshotAndOfTheLogBehindIt) {
  WriteThree();
  driver_.SaveSnapshot(MakeSnapshot(2, 1, "state"));
  driver_.RunAll();
  const Inspection found = Look();
  ASSERT_TRUE(found.snapshot.has_value());
  EXPECT_EQ(found.snapshot->meta, MakeSnapshot(2, 1, "state").meta);
  EXPECT_EQ(found.snapshot_bytes, disk_.Contents({FileKind::kSnapshot, 2}).size());
  EXPECT_EQ(found.first, LogIndex(3));
  EXPECT_EQ(PayloadsIn(found), Payloads{"entry 3"});
}

TEST_F(InspectionTest, ShowsADamagedLogAsFarAsItCanBeRead) {
  WriteThree();
  Flip(kFirstSegment, FindLast(kFirstSegment, "entry 2"));
  const Inspection found = Look();
  ASSERT_EQ(found.refusals.size(), 1u);
  EXPECT_EQ(found.refusals[0].why, HaltReason::kCorruptLog);
  EXPECT_EQ(found.first, LogIndex(1));
  EXPECT_EQ(PayloadsIn(found), Payloads{"entry 1"});
}

TEST_F(InspectionTest, KeepsEveryEntryBeforeTheFirstLostSegment) {
  Payloads written;
  for (uint64_t index = 1; index <= 18; ++index) {
    written.push_back("entry " + std::to_string(index));
    AppendDurably(index, {MakeEntry(1, written.back())});
  }
  for (const int floor : {0, 2}) {
    if (floor != 0) driver_.SaveSnapshot(MakeSnapshot(floor, 1, "state"));
    driver_.RunAll();
    const TestDisk whole = disk_;
    // Each of the six segments has three entries. Bit N loses segment N + 1, and the first one stays.
    for (uint32_t lost = 2; lost < 64; lost += 2) {
      for (const std::string_view how : {"removed", "emptied", "flipped"}) {
        SCOPED_TRACE(::testing::Message() << how << " " << lost << ", snapshot at " << floor);
        for (uint64_t bit = 1; bit < 6; ++bit) {
          if ((lost >> bit & 1) != 0) Lose({FileKind::kSegment, bit + 1}, how);
        }
        const Inspection found = Look();
        const int readable = 3 * std::countr_zero(lost);
        EXPECT_FALSE(found.refusals.empty());
        EXPECT_EQ(found.first, LogIndex(floor + 1));
        ASSERT_EQ(PayloadsIn(found), Payloads(written.begin() + floor, written.begin() + readable));
        const auto is_in_log = [](const StoredSegment& segment) { return segment.use == StoredSegment::Use::kLog; };
        EXPECT_EQ(std::ranges::count_if(found.segments, is_in_log), 6 - std::popcount(lost));
        disk_ = whole;
      }
    }
  }
}

TEST_F(InspectionTest, ALostFileDoesNotReviveASupersededLog) {
  WriteThree();
  TestDisk unremoved = disk_;
  const size_t before = driver_.history().size();
  driver_.InstallSnapshot(MakeSnapshot(2, 2, "state"));
  driver_.RunAll();
  AppendDurably(3, {MakeEntry(2, "new")});
  for (const FileOp& op : absl::MakeConstSpan(driver_.history()).subspan(before)) {
    Blob read;
    if (op.kind != FileOp::kUnlink) unremoved.Execute(op, &read);
  }
  for (const FileKind kind : {FileKind::kSnapshot, FileKind::kSegment}) {
    disk_ = unremoved;
    disk_.Remove({kind, 2});
    const Inspection found = Look();
    EXPECT_FALSE(found.refusals.empty());
    EXPECT_EQ(PayloadsIn(found), kind == FileKind::kSnapshot ? Payloads{"new"} : Payloads{});
  }
}

TEST_F(InspectionTest, DamagedVotesHideNoDamageOfTheLog) {
  WriteThree();
  for (const uint64_t slot : {0, 1}) Flip({FileKind::kVote, slot}, 20);
  Flip(kFirstSegment, FindLast(kFirstSegment, "entry 2"));
  const Inspection found = Look();
  ASSERT_EQ(found.refusals.size(), 2u);
  EXPECT_EQ(found.refusals[0].why, HaltReason::kCorruptVote);
  EXPECT_EQ(found.refusals[1].why, HaltReason::kCorruptLog);
  EXPECT_FALSE(found.hard.has_value());
}

TEST_F(InspectionTest, ATornTailAndATornVoteAreNoDamage) {
  WriteThree();
  std::string bytes = disk_.Contents(kFirstSegment);
  bytes.back() = 'x';
  disk_.Put(kFirstSegment, bytes);
  const Inspection tail = Look();
  ExpectOnly(tail, Remark::Kind::kTornTail, kFirstSegment);
  EXPECT_FALSE(IsDamage(tail.remarks[0].kind));
  EXPECT_GT(tail.remarks[0].offset, FindLast(kFirstSegment, "entry 3"));
  bytes.back() = '\0';
  disk_.Put(kFirstSegment, bytes);
  Flip({FileKind::kVote, 1}, 20);
  const Inspection vote = Look();
  ExpectOnly(vote, Remark::Kind::kTornVote, {FileKind::kVote, 1});
  EXPECT_FALSE(IsDamage(vote.remarks[0].kind));
}

// What is left proves nothing of what is gone, but the file was longer once.
TEST_F(InspectionTest, ALogThatIsCutOffIsNotTakenForAShorterOne) {
  WriteThree();
  AppendDurably(4, {MakeEntry(1, "the last one")});
  const std::string whole = disk_.Contents(kFirstSegment);
  const uint64_t end = FindLast(kFirstSegment, "the last one");
  for (uint64_t bytes = kBlockBytes + kSectorBytes; bytes <= end; bytes += kSectorBytes) {
    disk_.Put(kFirstSegment, whole.substr(0, bytes));
    EXPECT_FALSE(Look().refusals.empty()) << bytes;
  }
}

TEST_F(InspectionTest, TellsOfASnapshotThatAStartCanDoWithout) {
  WriteThree();
  disk_.Put({FileKind::kSnapshot, 2}, "cut off");
  const Inspection found = Look();
  ExpectOnly(found, Remark::Kind::kBadSnapshot, {FileKind::kSnapshot, 2});
  EXPECT_TRUE(IsDamage(found.remarks[0].kind));
  EXPECT_EQ(found.entries.size(), 3u);
}

TEST_F(InspectionTest, TellsOfDamageBelowTheSnapshot) {
  WriteThree();
  WriteTwoMore();
  const std::string old = disk_.Contents(kFirstSegment);
  driver_.SaveSnapshot(MakeSnapshot(4, 1, "state"));
  driver_.RunAll();
  disk_.Put(kFirstSegment, old);  // as if it had not been removed yet
  EXPECT_TRUE(Look().remarks.empty());
  Flip(kFirstSegment, FindLast(kFirstSegment, "entry 2"));
  ExpectOnly(Look(), Remark::Kind::kBadSegment, kFirstSegment);
}

// A start would remove it, or write over it.
TEST_F(InspectionTest, TellsOfFilesOfAnotherReplica) {
  WriteThree();
  const Owner stranger = OwnerOf({"cell", ReplicaId(2), 1, 2});
  std::string segment(kBlockBytes, '\0');
  StoreSegmentHeader(segment.data(), {stranger, 9, {}, 0, LogIndex(1), Term()});
  const raft::Snapshot other = MakeSnapshot(2, 1, "state");
  std::string snapshot(EncodeSnapshotHeader(stranger, other.meta, other.state.size(), other.state.checksum()).view());
  const std::string vote = EncodeVoteSlot({1, stranger, 5, {}});
  for (const auto& [file, bytes] : std::vector<std::pair<FileId, std::string>>{
           {{FileKind::kSegment, 9}, segment}, {{FileKind::kSnapshot, 2}, snapshot + "state"}, {{FileKind::kVote, 1}, vote}}) {
    const TestDisk before = disk_;
    disk_.Put(file, bytes);
    ExpectOnly(Look(), Remark::Kind::kForeign, file);
    disk_ = before;
  }
}

TEST_F(InspectionTest, KnowsNothingOfADirectoryWithoutAnIdentityThatItCanRead) {
  const FileId file{FileKind::kIdentity, 0};
  std::string later = disk_.Contents(file);
  StoreLittle<uint32_t>(later.data() + 8, kDirectoryVersion + 1);
  StoreLittle<uint32_t>(later.data() + later.size() - 4, Crc32c(std::string_view(later).substr(0, later.size() - 4)));
  disk_.Put(file, later);
  const Inspection found = Look();
  EXPECT_FALSE(found.identity.has_value());
  EXPECT_EQ(found.version, kDirectoryVersion + 1);
  ASSERT_EQ(found.refusals.size(), 1u);
  EXPECT_EQ(found.refusals[0].why, HaltReason::kForeignDirectory);
  disk_.Remove(file);
  EXPECT_EQ(Look().refusals.at(0).why, HaltReason::kIncompleteFormat);
  EXPECT_EQ(Look().version, 0u);
}

}  // namespace
}  // namespace bramah::storage
