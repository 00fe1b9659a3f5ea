#include "core/zk/import/importer.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/zk/store/acl.h"
#include "core/zk/testing/server_files.h"

namespace bramah::zk {
namespace {

class ImporterTest : public testing::Test {
 protected:
  // Gives few bytes at a time, so that every item is split.
  static ByteSource InPieces(std::string_view bytes) {
    return [bytes]() mutable {
      const std::string_view piece = bytes.substr(0, 7);
      bytes.remove_prefix(piece.size());
      return piece;
    };
  }
  // The snapshot is that of zxid 10.
  std::optional<std::string> ReadSnapshot(const std::string& bytes) {
    return importer_.ReadSnapshot("snapshot.a", 10, InPieces(bytes));
  }
  bool ReadLog(const std::string& name, const std::string& bytes) { return importer_.ReadLog(name, InPieces(bytes)); }
  std::optional<Imported> Import(const std::string& snapshot, const std::string& records) {
    EXPECT_EQ(ReadSnapshot(snapshot), std::nullopt);
    ReadLog("log.1", LogHeader() + records + std::string(100, '\0'));
    return importer_.Finish({.bytes = 1 << 20, .children = 5});
  }
  static std::string Create(int64_t zxid, const std::string& path, int children_made = 1, bool ephemeral = false) {
    return LogRecord(zxid, OpCode::kCreate, Jute(path, "made", OpenAcl(), ephemeral, children_made));
  }
  static std::string Set(int64_t zxid, const std::string& path, int version) {
    return LogRecord(zxid, OpCode::kSetData, Jute(path, "set", version));
  }
  std::string FirstProblem() const { return importer_.problems().empty() ? "" : importer_.problems().front().Line(); }

  // A transaction that changes nothing, with a digest.
  static std::string Digest(int64_t zxid, uint64_t digest) { return LogRecord(zxid, OpCode::kError, Jute(-101, 2, digest)); }

  static constexpr int64_t kNextEpoch = 0x1'0000'0001;
  Importer importer_{{RunningTestChecksum, RunningTestChecksum}};
  const uint64_t plain_digest_ = DigestOf({""}) + DigestOf({"/a"});
  const std::string plain_ = SnapshotFile(Stored({"/a"}));
};

TEST_F(ImporterTest, AppliesNothingTwiceThatAFuzzySnapshotHasAlready) {
  const Fields nodes =
      Jute(Stored({.path = "/a", .zxid = 12, .version = 5, .children_made = 1}), Stored({.path = "/a/b", .zxid = 12}));
  const std::optional<Imported> imported = Import(SnapshotFile(nodes), Set(10, "/a", 4) + Set(11, "/a", 5) + Create(12, "/a/b") +
                                                                           LogRecord(13, OpCode::kDelete, Jute("/gone")));
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(StatOf(*imported->store.tree().Find("/a")).version, 5U);
  EXPECT_EQ(StatOf(*imported->store.tree().Find("/a")).cversion, 1U);
  EXPECT_EQ(imported->zxid, Position(13));
}

TEST_F(ImporterTest, SkipsAllOfAFailedMultiAndFollowsANewEpoch) {
  const Fields parts = Jute(2, OpCode::kDelete, Jute("/a").bytes, OpCode::kError, Jute(-101).bytes);
  const std::optional<Imported> imported = Import(plain_, LogRecord(11, OpCode::kMulti, parts) + Set(0x3'0000'0001, "/a", 1));
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(imported->store.tree().Find("/a")->data.view(), "set");
}

TEST_F(ImporterTest, TakesRecordsWithoutEffectAnEmptyAclAndAnEmptyLog) {
  ASSERT_EQ(ReadSnapshot(SnapshotFile(Stored({.path = "/a", .acl = 1}), Jute(0))), std::nullopt);
  const std::string records = LogRecord(11, OpCode::kCheck, Jute("/a", 0)) + LogRecord(12, OpCode::kReconfig, Jute("/z", "", 1));
  EXPECT_TRUE(ReadLog("log.b", LogHeader() + records));
  EXPECT_TRUE(ReadLog("log.d", ""));
  const std::optional<Imported> imported = importer_.Finish({.bytes = 1 << 20, .children = 5});
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(imported->zxid, Position(12));
  EXPECT_EQ(imported->warnings.size(), 1U);
  EXPECT_TRUE(imported->store.tree().Find("/a")->acl.empty()) << "which is open to all";
}

TEST_F(ImporterTest, LeavesOutEphemeralsAndKeepsContainers) {
  const Fields nodes = Jute(Stored({.path = "/c", .owner = uint64_t{1} << 63}), Stored({.path = "/e", .owner = 9}));
  const std::optional<Imported> imported = Import(SnapshotFile(nodes), Create(11, "/c/e", 1, true));
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(imported->ephemerals, (std::vector<std::string>{"/c/e", "/e"}));
  EXPECT_TRUE(imported->store.tree().Find("/c")->container);
  EXPECT_EQ(StatOf(*imported->store.tree().Find("/c")).cversion, 2U);
}

TEST_F(ImporterTest, RefusesWhatACellCannotHoldAndNamesThePlace) {
  std::string many;
  for (int i = 0; i < 6; ++i) many += Create(11 + i, "/a/" + std::to_string(i), i + 1);
  const std::vector<std::vector<std::string>> cases = {
      {plain_, Set(12, "/a", 1), "log.1, byte 16: zxid 0xc follows 0xa"},
      {plain_, LogRecord(11, 77, {}), "log.1, byte 16: a transaction has the unknown type 77"},
      {plain_, LogRecord(11, OpCode::kSetData, Jute("/a")), "log.1, byte 16: a transaction is too short"},
      {plain_, many, "znode /a/5: its parent has more than 5 children"},
      {SnapshotFile(Stored({.path = "/a", .zxid = 12})), "", "the snapshot contains changes from transactions up to 0xc"},
      {SnapshotFile(Stored({"/a/b"})), "", "znode /a/b: it has no parent"},
      {WithDigest(plain_, 11, plain_digest_), "", "the snapshot contains changes from transactions up to 0xb"},
      {SnapshotFile(Stored({.path = "/k", .acl = 1}), AclOf("ip", "::1")), "", "znode /k: its ACL has the entry ip:::1"},
      {SnapshotFile(Stored({.path = "/k", .acl = 1}), AclOf("own", "ann")), "", "znode /k: its ACL has the scheme 'own'"},
      {SnapshotFile(Stored({.path = "/k", .acl = 2})), "", "znode /k: the snapshot lacks its ACL"}};
  for (const std::vector<std::string>& files : cases) {
    EXPECT_FALSE(Import(files[0], files[1]).has_value());
    EXPECT_EQ(FirstProblem().substr(0, files[2].size()), files[2]);
  }
}

TEST_F(ImporterTest, OnRequestAZnodeWithALostAclIsImportedForASuperuserAlone) {
  importer_ = Importer({RunningTestChecksum, RunningTestChecksum, /*accept_mismatch=*/false, /*accept_lost_acls=*/true});
  const auto imported = Import(SnapshotFile(Stored({.path = "/k", .acl = 2})), "");
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(imported->warnings.back().cause, "znode /k: its ACL is lost");
  const std::string_view acl = imported->store.tree().Find("/k")->acl.view();
  std::string identities;
  EXPECT_FALSE(Permits(acl, kMayDoAll, identities));
  AddIdentity(Scheme::kSuper, "", identities);
  EXPECT_TRUE(Permits(acl, kMayAdminister, identities));
}

TEST_F(ImporterTest, RefusesWhatDigestsOrCountersContradict) {
  const std::string at = "log.1, byte 16: at zxid 0x100000001, ";
  const std::vector<std::vector<std::string>> cases = {
      {plain_, Digest(kNextEpoch, plain_digest_ + 1), at + "ZooKeeper's digest differs"},
      {plain_, Digest(11, plain_digest_) + Digest(12, 5), "log.1, byte 77: at zxid 0xc, ZooKeeper's digest differs"},
      {WithDigest(plain_, 10, 5), "", "snapshot.a, byte " + std::to_string(plain_.size()) + ": at zxid 0xa, ZooKeeper's digest"},
      {plain_, Create(kNextEpoch, "/a/b", 2), at + "the number of created children of /a goes from 0 to 2"},
      {plain_, Set(kNextEpoch, "/a", 2), at + "the version of /a goes from 0 to 2"},
      {plain_, Set(kNextEpoch, "/a", 0), at + "the version of /a goes from 0 to 0"},
      {plain_, LogRecord(kNextEpoch, OpCode::kSetAcl, Jute("/a", OpenAcl(), 2)), at + "the ACL version of /a goes from 0 to 2"},
      {plain_, Set(kNextEpoch, "/b", 1), at + "the transaction needs /b"},
      {plain_, LogRecord(kNextEpoch, OpCode::kDelete, Jute("/b")), at + "the transaction needs /b"},
      {plain_, Create(kNextEpoch, "/a"), at + "the transaction creates /a"}};
  for (const std::vector<std::string>& files : cases) {
    EXPECT_FALSE(Import(files[0], files[1]).has_value());
    EXPECT_EQ(FirstProblem().substr(0, files[2].size()), files[2]);
  }
}

TEST_F(ImporterTest, WarnsOfANewEpochUnlessADigestMatchesAfterIt) {
  const std::optional<Imported> unproved = Import(WithDigest(plain_, 10, plain_digest_), Set(kNextEpoch, "/a", 1));
  ASSERT_TRUE(unproved.has_value()) << FirstProblem();
  EXPECT_EQ(unproved->verified.digest_zxid, 10U);
  ASSERT_EQ(unproved->warnings.size(), 1U);
  EXPECT_TRUE(unproved->warnings[0].cause.starts_with("log.1, byte 16: zxid 0x100000001 follows 0xa in a new epoch"));
  const std::optional<Imported> proved = Import(plain_, Digest(11, 5) + Digest(kNextEpoch, plain_digest_));
  ASSERT_TRUE(proved.has_value()) << FirstProblem();
  EXPECT_EQ(proved->verified.digest_zxid, uint64_t{kNextEpoch});
  EXPECT_TRUE(proved->warnings.empty());
}

TEST_F(ImporterTest, ALaterZnodeOfTheSameNameInAFuzzySnapshotIsNoMismatch) {
  const std::string records = Set(11, "/a", 9) + LogRecord(12, OpCode::kDelete, Jute("/a")) + Create(13, "/a");
  EXPECT_TRUE(Import(SnapshotFile(Stored({.path = "/a", .zxid = 13})), records).has_value()) << FirstProblem();
}

TEST_F(ImporterTest, TellsTtlsFromTheSessionsOfServersWithHighIds) {
  const Fields nodes =
      Jute(Stored({.path = "/ttl", .owner = kTtlOwner | 5}), Stored({.path = "/e255", .owner = kTtlOwner | 6}),
           Stored({.path = "/ttl353", .owner = kContainerOwner | 7}), Stored({.path = "/e128", .owner = kContainerOwner | 8}));
  const Fields sessions = Jute(2, kTtlOwner | 6, 2'000, kContainerOwner | 8, 50'000);
  const std::optional<Imported> imported =
      Import(SnapshotFile(nodes, OpenAcl(), TestChecksum, sessions),
             LogRecord(11, OpCode::kCreateTtl, Jute("/logged", "", OpenAcl(), 1, int64_t{9})));
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(imported->ephemerals, (std::vector<std::string>{"/e128", "/e255"}));
  EXPECT_EQ(imported->store.tree().Find("/ttl")->ttl_ms, 5U);
  EXPECT_EQ(imported->store.tree().Find("/ttl353")->ttl_ms, 7U);
  EXPECT_EQ(imported->store.tree().Find("/logged")->ttl_ms, 9U);
  EXPECT_EQ(imported->warnings.size(), 1U) << "of /ttl353";
  EXPECT_EQ(imported->needs.timeout_min_ms, 2'000U);
  EXPECT_EQ(imported->needs.timeout_max_ms, 50'000U);
}

TEST_F(ImporterTest, NamesAclEntriesThatNoClientCanMatch) {
  const std::vector<std::pair<Fields, size_t>> cases = {{AclOf("x509", "ann"), 0},
                                                        {AclOf("x509", "CN=ann"), 0},
                                                        {AclOf("x509", "CN=ann,O=Example"), 1},
                                                        {AclOf("x509", "O=Example"), 1},
                                                        {AclOf("digest", "ann:" + std::string(27, 'x') + "="), 0},
                                                        {AclOf("digest", "ann:" + std::string(43, 'x') + "="), 1},
                                                        {AclOf("sasl", "ann"), 0}};
  for (const auto& [acl, warnings] : cases) {
    const std::optional<Imported> imported =
        Import(SnapshotFile(Jute(Stored({.path = "/k", .acl = 1}), Stored({.path = "/l", .acl = 1})), acl), Set(11, "/k", 1));
    ASSERT_TRUE(imported.has_value()) << FirstProblem();
    ASSERT_EQ(imported->warnings.size(), warnings) << acl.bytes;
    for (const Problem& warning : imported->warnings) EXPECT_NE(warning.cause.find("ACL of /k and 1 more"), std::string::npos);
  }
}

TEST_F(ImporterTest, NoticesEveryChangedByteOfASnapshot) {
  const size_t sealed = plain_.size() - Jute("/").bytes.size();
  for (size_t at = 0; at < sealed; ++at) {
    std::string damaged = plain_;
    damaged[at] ^= 0x10;
    EXPECT_NE(ReadSnapshot(damaged), std::nullopt) << at;
    EXPECT_NE(ReadSnapshot(plain_.substr(0, at)), std::nullopt) << at;
  }
}

TEST_F(ImporterTest, NoticesEveryChangedByteBeforeTheLastRecord) {
  const std::string first = Set(11, "/a", 1);
  for (size_t at = 0; at < first.size(); ++at) {
    for (const char bit : {'\x01', '\x40'}) {
      std::string damaged = first;
      damaged[at] = static_cast<char>(damaged[at] ^ bit);
      EXPECT_FALSE(Import(plain_, damaged + Set(12, "/a", 2)).has_value()) << at;
      EXPECT_TRUE(FirstProblem().starts_with("log.1, byte 16: ")) << FirstProblem();
    }
  }
}

TEST_F(ImporterTest, LeavesOutALastRecordThatACrashHasTornAndWarns) {
  const std::string last = Set(12, "/a", 2);
  const std::optional<Imported> imported = Import(plain_, Set(11, "/a", 1) + last.substr(0, last.size() - 10));
  ASSERT_TRUE(imported.has_value()) << FirstProblem();
  EXPECT_EQ(imported->zxid, Position(11));
  EXPECT_EQ(imported->warnings.size(), 1U);
}

TEST_F(ImporterTest, TheLastZxidOfZooKeeper39IsNoDamagedDigest) {
  const std::string sealed = plain_ + Jute(int64_t{10}).bytes;
  for (const uint32_t damage : {0U, 1U}) {
    const auto imported = Import(sealed + Jute(int64_t{TestChecksum(sealed) ^ damage}, "/").bytes, "");
    ASSERT_TRUE(imported.has_value());
    const auto is_damage = [](const Problem& warning) { return warning.cause.find("damaged") != std::string::npos; };
    EXPECT_EQ(std::ranges::count_if(imported->warnings, is_damage), damage);
  }
}

}  // namespace
}  // namespace bramah::zk
