#include "core/backup/backup.h"

#include <algorithm>
#include <string>
#include <vector>

#include "core/cell/invariants.h"
#include "core/cell/testing/test_cell.h"
#include "core/storage/inspection.h"
#include "gtest/gtest.h"

namespace bramah::backup {
namespace {

using cell::kFile;

constexpr Time kSavedAt = 5 * kSecond;

// A cell with a few nodes, a session, and a lock that somebody holds.
constexpr uint64_t kClockUs = 1'800'000'000'000'000;  // in 2027

class BackupTest : public testing::Test {
 protected:
  BackupTest() {
    cell_.Apply(cell::NewEpoch({1, 2}));
    session_ = cell_.Session();
    cell_.Apply(cell::OpenPath(session_, 1, 1, "/lock", kFile, "old"));
    cell_.Apply(cell::OpenPath(session_, 2, 2, "/mine", kFile | v1::OPEN_EPHEMERAL, "goes"));
    cell_.Apply(cell::AcquireOf(session_, 3, 1, v1::EXCLUSIVE));
  }

  std::string File() const {
    Backup backup;
    EXPECT_TRUE(backup.cell.Load(cell_.Saved()));
    backup.from = ReplicaId(2);
    backup.meta = {LogIndex(cell_.index()), Term(4), kSavedAt, {}};
    v1::Configuration configuration;
    configuration.set_incarnation(cell::kTestIncarnation);
    for (uint32_t id = 1; id <= 3; ++id) configuration.add_members()->set_id(id);
    backup.meta.configuration = configuration.SerializeAsString();
    return Write(backup);
  }
  Backup Saved() const {
    Backup backup;
    EXPECT_EQ(Read(File(), backup), std::nullopt);
    return backup;
  }

  cell::TestCell cell_;
  uint64_t session_ = 0;
};

// What a directory holds after these operations.
storage::Inspection Directory(const std::vector<FileOp>& ops) {
  std::vector<std::pair<FileId, std::string>> files;
  const auto at = [&files](FileId id) {
    return std::find_if(files.begin(), files.end(), [id](const auto& file) { return file.first == id; });
  };
  for (const FileOp& op : ops) {
    if (op.kind == FileOp::kCreate) files.push_back({op.file, ""});
    if (op.kind == FileOp::kRename) at(op.file)->first = op.to;
    if (op.kind != FileOp::kWrite && op.kind != FileOp::kZeroFill) continue;
    std::string& bytes = at(op.file)->second;
    const size_t size = op.kind == FileOp::kWrite ? op.bytes.size() : op.length;
    bytes.resize(std::max(bytes.size(), op.offset + size));
    if (op.kind == FileOp::kWrite) bytes.replace(op.offset, size, op.bytes.view());
  }
  std::vector<FileInfo> infos;
  std::vector<Blob> contents;
  for (const auto& [id, bytes] : files) {
    infos.push_back({id, bytes.size()});
    contents.push_back(Blob(bytes));
  }
  return storage::Inspect(infos, contents);
}

TEST_F(BackupTest, ABackupIsReadAsItWasWritten) {
  const Backup backup = Saved();
  EXPECT_EQ(backup.from, ReplicaId(2));
  EXPECT_EQ(backup.meta.index, LogIndex(cell_.index()));
  EXPECT_EQ(backup.cell.digest(), cell_.cell().digest());
  EXPECT_EQ(backup.configuration.members_size(), 3);
}

TEST_F(BackupTest, EveryDamagedByteAndEveryCutIsFound) {
  const std::string file = File();
  for (size_t i = 0; i < file.size(); i += 7) {
    std::string damaged = file;
    damaged[i] = static_cast<char>(damaged[i] ^ 4);
    Backup backup;
    EXPECT_NE(Read(damaged, backup), std::nullopt) << i;
    EXPECT_NE(Read(file.substr(0, i), backup), std::nullopt) << i;
  }
}

// [C-70]
TEST_F(BackupTest, ARestoredCellHasTheNodesAndNothingOfThoseWhoUsedTheOldOne) {
  const Founder founder{"new", ReplicaId(4), {{4, "h:1"}}, cell::kTestIncarnation + 1, kClockUs, 60 * kSecond};
  const storage::Inspection found = Directory(Restore(Saved(), founder, 7));
  ASSERT_TRUE(found.refusals.empty()) << found.refusals.front().problem.Line();
  EXPECT_EQ(found.identity->cell, "new");
  Backup restored;
  ASSERT_EQ(OfReplica(found, restored), std::nullopt);
  EXPECT_EQ(cell::CheckInvariants(restored.cell.View()), std::nullopt);
  EXPECT_EQ(restored.cell.digest(), restored.cell.DigestSlow());
  EXPECT_TRUE(restored.cell.Exists("/lock"));
  EXPECT_FALSE(restored.cell.Exists("/mine"));
  EXPECT_EQ(restored.cell.session_count(), 0);
  EXPECT_TRUE(restored.cell.HeldLocks().empty());
  EXPECT_EQ(restored.cell.id(), 0);
  EXPECT_GT(restored.cell.last(), cell_.cell().last());
  EXPECT_EQ(restored.configuration.opens_at_ns(), kSavedAt + 60 * kSecond);
  ASSERT_EQ(restored.configuration.members_size(), 1);
  EXPECT_EQ(restored.configuration.members(0).id(), 4);
  EXPECT_EQ(NextMember(restored), ReplicaId(5));
  EXPECT_EQ(NextIncarnation(restored), cell::kTestIncarnation + 2);
}

TEST_F(BackupTest, ARestoreMayHaveAllMembersUnderTheirOldIdsAndNamesTheCellThatItReplaces) {
  const Founder founder{"new", ReplicaId(2), {{1, "a:1"}, {2, "b:1"}}, cell::kTestIncarnation + 1, kClockUs};
  Backup restored;
  ASSERT_EQ(OfReplica(Directory(Restore(Saved(), founder, 7)), restored), std::nullopt);
  ASSERT_EQ(restored.configuration.members_size(), 2);
  EXPECT_EQ(restored.configuration.members(0).ShortDebugString(), R"(id: 1 endpoint: "a:1")");
  EXPECT_EQ(NextMember(restored), ReplicaId(4)) << "the old cell had a replica 3";
  ASSERT_EQ(restored.configuration.replaces_size(), 1);
  EXPECT_EQ(restored.configuration.replaces(0), cell_.cell().id());
  EXPECT_NE(restored.configuration.restored_after(), 0u);
}

TEST(BackupSuccession, OnlyALaterStateOrARestoreFollowsABackup) {
  const auto version = [](const char* name, uint64_t id, uint64_t term, uint64_t index, uint64_t replaces = 0,
                          uint64_t restored_after = 0) {
    Version made{name, id, {}, Term(term), LogIndex(index)};
    if (replaces != 0) made.configuration.add_replaces(replaces);
    made.configuration.set_restored_after(restored_after);
    return made;
  };
  const Version present = version("prod", 7, 4, 50, /*replaces=*/6);
  Version copy = present;
  copy.configuration.set_site(1);
  const std::pair<Version, Succession> cases[] = {
      {present, Succession::kSameOrLater},
      {version("prod", 7, 5, 51), Succession::kSameOrLater},
      {version("prod", 8, 5, 52, /*replaces=*/7, /*restored_after=*/50), Succession::kSameOrLater},
      {version("prod", 8, 9, 99, /*replaces=*/7, /*restored_after=*/49), Succession::kOlder},
      {version("prod", 7, 4, 49), Succession::kOlder},
      {version("prod", 7, 5, 49), Succession::kOlder},
      {version("prod", 7, 3, 60), Succession::kOlder},
      {version("prod", 6, 9, 99), Succession::kOlder},
      {version("prod", 8, 9, 99, /*replaces=*/6), Succession::kOtherCell},
      {version("drill", 8, 9, 99, /*replaces=*/7), Succession::kOtherCell},
      {copy, Succession::kOtherCell},
  };
  for (size_t i = 0; i < std::size(cases); ++i) EXPECT_EQ(SuccessionOf(cases[i].first, present), cases[i].second) << i;
}

// A young cell has no snapshot yet.
TEST_F(BackupTest, TheLogOfAReplicaIsAsGoodAsASnapshot) {
  storage::Inspection found;
  found.identity = Identity{"cell", ReplicaId(2)};
  found.first = LogIndex(1);
  const auto add = [&found](raft::EntryKind kind, const google::protobuf::Message& what) {
    found.entries.push_back(raft::Entry(Term(1), 0, kind, what.SerializeAsString()));
  };
  v1::Configuration configuration;
  configuration.set_incarnation(cell::kTestIncarnation);
  configuration.add_members()->set_id(2);
  add(raft::EntryKind::kConfiguration, configuration);
  add(raft::EntryKind::kCommand, cell::Create(7));
  Backup backup;
  ASSERT_EQ(OfReplica(found, backup), std::nullopt);
  EXPECT_TRUE(backup.cell.HasSession(SessionId(cell::At(2)))) << "its id is the position of its entry";
  EXPECT_EQ(backup.meta.index, LogIndex(2));
}

TEST_F(BackupTest, NoEntryBehindAGapIsApplied) {
  const Backup saved = Saved();
  for (const bool has_snapshot : {false, true}) {
    for (const uint64_t missing : {0, 1}) {
      storage::Inspection found =
          Directory(Restore(saved, {"new", ReplicaId(4), {{4, "h:1"}}, cell::kTestIncarnation + 1, kClockUs}, 7));
      const LogIndex base = has_snapshot ? found.snapshot.value_or(raft::Snapshot()).meta.index : LogIndex();
      if (!has_snapshot) found.snapshot.reset();
      found.first = base.Next() + missing;
      found.entries = {raft::Entry(Term(9), 0, raft::EntryKind::kConfiguration, saved.meta.configuration)};
      Backup backup;
      EXPECT_EQ(OfReplica(found, backup).has_value(), missing > 0 && !has_snapshot);
      EXPECT_EQ(backup.meta.index, missing > 0 ? base : base.Next());
    }
  }
}

TEST_F(BackupTest, ADirectoryWithoutAReadableEntryIsNotCalledNew) {
  storage::Inspection found;
  found.identity.emplace();
  Backup backup;
  EXPECT_EQ(OfReplica(found, backup).value_or(Problem()).cause, "holds no cell state yet");
  found.refusals.push_back({HaltReason::kCorruptLog, {"no segment is readable", ""}});
  EXPECT_EQ(OfReplica(found, backup).value_or(Problem()).cause, "is damaged: no segment is readable");
}

TEST_F(BackupTest, DifferencesAreNamedByPath) {
  const Backup before = Saved();
  EXPECT_TRUE(Compare(before, Saved()).empty());
  cell_.Apply(cell::Set(session_, 4, 1, "new"));
  cell_.Apply(cell::OpenPath(session_, 5, 3, "/a", kFile));
  cell_.Apply(cell::DeleteOf(session_, 6, 2));
  const std::vector<Difference> differences = Compare(before, Saved());
  ASSERT_EQ(differences.size(), 3);
  EXPECT_EQ(differences[0].path, "/a");
  EXPECT_EQ(differences[0].kind, Difference::kOnlyInSecond);
  EXPECT_EQ(differences[1].path, "/lock");
  EXPECT_EQ(differences[1].kind, Difference::kContents);
  EXPECT_EQ(differences[2].path, "/mine");
  EXPECT_EQ(differences[2].kind, Difference::kOnlyInFirst);
}

Founder FounderAt(const Backup& backup, uint64_t clock_us, uint32_t least_incarnation = 0) {
  return NextFounder(backup, clock_us, least_incarnation).value_or(Founder());
}

TEST_F(BackupTest, ALaterRestoreStartsAboveAnEarlierOneAndAboveTheBackup) {
  const Backup backup = Saved();
  EXPECT_EQ(FounderAt(backup, kClockUs).origin, kClockUs);
  for (const uint64_t clock_us : {kClockUs, uint64_t{1'000}}) {
    for (const uint32_t least : {0, 41}) {
      const Founder first = FounderAt(backup, clock_us, least);
      EXPECT_EQ(first.incarnation, std::max(least, cell::kTestIncarnation + 1));
      EXPECT_GT(first.origin, std::max(cell::At(cell_.index()), uint64_t{least} << cell::kIndexBits));
      EXPECT_EQ(FounderAt(backup, clock_us + 1'000, least).origin, first.origin + 1'000);
    }
  }
  EXPECT_FALSE(NextFounder(backup, kClockUs, cell::kIncarnationMax).has_value());
}

TEST_F(BackupTest, TheNextFounderOutlastsEveryLease) {
  Backup backup = Saved();
  EXPECT_EQ(FounderAt(backup, kClockUs).wait, 60 * kSecond);
  backup.configuration.set_lease_ns(100 * kSecond);
  backup.configuration.set_rho_ppm(10'000);
  EXPECT_EQ(FounderAt(backup, kClockUs).wait, 103 * kSecond);
}

TEST_F(BackupTest, TheNextFounderOutlastsEveryZooKeeperSession) {
  zk::Store znodes;
  zk::Result result;
  const std::string open = zk::Encoded({.kind = zk::Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = 90'000});
  znodes.Apply(Position(1), SessionId(), open, {.sessions = 1}, result);
  ASSERT_EQ(result.error, zk::Error::kOk);
  EXPECT_EQ(FounderAt(OfZnodes(std::move(znodes), Position(1), "c", "", {}), kClockUs).wait, 90 * kSecond);
}

TEST_F(BackupTest, LockDelaysBeginWhenTheRestoredCellOpens) {
  cell_.Advance(kSavedAt);
  cell_.Apply(cell::Delayed(cell::OpenPath(session_, 4, 3, "/delayed", kFile), 10 * kSecond));
  cell_.Apply(cell::AcquireOf(session_, 5, 3, v1::EXCLUSIVE));
  const Founder founder{"new", ReplicaId(4), {{4, "h:1"}}, cell::kTestIncarnation + 1, kClockUs, 60 * kSecond};
  Backup restored;
  ASSERT_EQ(OfReplica(Directory(Restore(Saved(), founder, 7)), restored), std::nullopt);
  EXPECT_EQ(restored.cell.next_delay_end(), restored.configuration.opens_at_ns() + 10 * kSecond);
}

}  // namespace
}  // namespace bramah::backup
