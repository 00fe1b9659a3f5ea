#include "core/zk/import/importer.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "core/zk/testing/server_files.h"

namespace bramah::zk {
namespace {

class ImporterTest : public testing::Test {
 protected:
  // The snapshot is that of zxid 10.
  std::optional<Imported> Import(const std::string& snapshot, const std::string& records) {
    EXPECT_EQ(importer_.ReadSnapshot(10, snapshot), std::nullopt);
    importer_.ReadLog("log.1", LogHeader() + records + std::string(100, '\0'));
    return importer_.Finish({.bytes = 1 << 20, .children = 5});
  }
  static std::string Create(int64_t zxid, const std::string& path, int children_made = 1, bool ephemeral = false) {
    return LogRecord(zxid, OpCode::kCreate, Jute(path, "made", OpenAcl(), ephemeral, children_made));
  }
  static std::string Set(int64_t zxid, const std::string& path, int version) {
    return LogRecord(zxid, OpCode::kSetData, Jute(path, "set", version));
  }
  std::string FirstProblem() const { return importer_.problems().empty() ? "" : importer_.problems().front().Line(); }

  Importer importer_{TestChecksum};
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
  ASSERT_EQ(importer_.ReadSnapshot(10, SnapshotFile(Stored({.path = "/a", .acl = 1}), Jute(0))), std::nullopt);
  const std::string records = LogRecord(11, OpCode::kCheck, Jute("/a", 0)) + LogRecord(12, OpCode::kReconfig, Jute("/z", "", 1));
  EXPECT_TRUE(importer_.ReadLog("log.b", LogHeader() + records));
  EXPECT_TRUE(importer_.ReadLog("log.d", ""));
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
  EXPECT_EQ(imported->ephemerals_left_out, 2U);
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
      {SnapshotFile(Stored({.path = "/t", .owner = uint64_t{0xff} << 56 | 1'000})), "", "znode /t: it has a TTL"},
      {SnapshotFile(Stored({.path = "/k", .acl = 1}), AclOf("sasl", "ann")), "", "znode /k: its ACL has the scheme 'sasl'"},
      {SnapshotFile(Stored({.path = "/k", .acl = 2})), "", "znode /k: the snapshot lacks its ACL"}};
  for (const std::vector<std::string>& files : cases) {
    EXPECT_FALSE(Import(files[0], files[1]).has_value());
    EXPECT_EQ(FirstProblem().substr(0, files[2].size()), files[2]);
  }
}

TEST_F(ImporterTest, NoticesEveryChangedByteOfASnapshot) {
  const size_t sealed = plain_.size() - Jute("/").bytes.size();
  for (size_t at = 0; at < sealed; ++at) {
    std::string damaged = plain_;
    damaged[at] ^= 0x10;
    EXPECT_NE(importer_.ReadSnapshot(10, damaged), std::nullopt) << at;
    EXPECT_NE(importer_.ReadSnapshot(10, plain_.substr(0, at)), std::nullopt) << at;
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

}  // namespace
}  // namespace bramah::zk
