#include "core/zk/store/store.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

class StoreTest : public testing::Test {
 protected:
  StoreTest() { Apply({.kind = Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = kTimeoutMinMs}); }

  Error Apply(const Transaction& transaction) {
    std::string bytes;
    Encode(transaction, bytes);
    zxid_ = zxid_.Next();
    store_.Apply(zxid_, SessionId(1), bytes, room_, result_);
    EXPECT_EQ(store_.digest(), store_.DigestSlow());
    return result_.error;
  }
  Error Write(std::vector<Operation> operations) { return Apply({.operations = std::move(operations)}); }
  static Operation Create(std::string_view path, uint8_t flags = 0) {
    return {.kind = Operation::kCreate, .flags = flags, .path = path};
  }
  static Operation Delete(std::string_view path) { return {.kind = Operation::kDelete, .path = path}; }
  static Operation Set(std::string_view path, int32_t version = kAnyVersion, std::string_view data = "new") {
    return {.kind = Operation::kSetData, .version = version, .path = path, .data = data};
  }
  Stat StatAt(std::string_view path) { return StatOf(*store_.tree().Find(path)); }
  std::string Saved() {
    std::string bytes;
    ByteWriter out(&bytes);
    store_.Save(out);
    return bytes;
  }

  Store store_;
  Room room_ = {1 << 20, 10, 10, 10};
  Position zxid_;
  Result result_;
};

TEST_F(StoreTest, ARefusedOperationUndoesThoseBeforeIt) {
  ASSERT_EQ(Write({Create("/a"), Create("/a/b"), Create("/e", Operation::kEphemeral)}), Error::kOk);
  const std::vector<std::pair<Operation, Error>> refused = {
      {Create("/a"), Error::kNodeExists},
      {Create("/first"), Error::kNodeExists},
      {Create("/x/y"), Error::kNoNode},
      {Create("/e/y"), Error::kNoChildrenForEphemerals},
      {Create("/a/"), Error::kBadArguments},
      {Delete("/a"), Error::kNotEmpty},
      {Delete("/x"), Error::kNoNode},
      {Delete("/zookeeper/quota"), Error::kBadArguments},
      {Set("/a", 1), Error::kBadVersion},
      {Set("/zookeeper/config"), Error::kNoAuth},
      {{.kind = Operation::kCheck, .version = 3, .path = "/first"}, Error::kBadVersion}};
  const uint64_t digest = store_.digest();
  for (const auto& [operation, error] : refused) {
    EXPECT_EQ(Write({Create("/first"), operation}), error) << operation.path;
    EXPECT_EQ(result_.failed, 1U);
    EXPECT_TRUE(result_.changes.empty());
    EXPECT_EQ(store_.digest(), digest);
  }
}

TEST_F(StoreTest, EachOperationOfAMultiSeesThoseBeforeIt) {
  EXPECT_EQ(Write({Create("/a"), Create("/a/s", Operation::kSequential), Set("/a/s0000000000", 0), Set("/a/s0000000000", 1),
                   Delete("/a/s0000000000"), Delete("/a"), Create("/a")}),
            Error::kOk);
  EXPECT_EQ(StatAt("/a").cversion, 0U);
}

TEST_F(StoreTest, SequenceNumbersCountCreationsAndCversionDeletionsToo) {
  ASSERT_EQ(Write({Create("/q"), Create("/q/a"), Delete("/q/a"), Create("/q/n-", Operation::kSequential)}), Error::kOk);
  EXPECT_EQ(result_.parts.back().path, "/q/n-0000000001");
  EXPECT_EQ(StatAt("/q").cversion, 3U);
}

TEST_F(StoreTest, TheEndOfASessionDeletesItsZnodesAsDeleteWould) {
  ASSERT_EQ(Write({Create("/a"), Create("/a/e", Operation::kEphemeral)}), Error::kOk);
  ASSERT_EQ(Apply({.kind = Transaction::kEnd}), Error::kOk);
  EXPECT_EQ(StatAt("/a").child_count, 0U);
  EXPECT_EQ(StatAt("/a").cversion, 2U);
  EXPECT_EQ(StatAt("/a").pzxid, zxid_);
  EXPECT_EQ(Write({Create("/late", Operation::kEphemeral)}), Error::kSessionExpired);
}

TEST_F(StoreTest, QuotasRefuseOnlyGrowth) {
  ASSERT_EQ(Write({Create("/a"), Set("/a"), Create("/e", Operation::kEphemeral)}), Error::kOk);
  for (const Room& room : {Room{0, 9, 9, 9}, Room{99, 9, 3, 9}, Room{99, 9, 9, 1}}) {
    room_ = room;
    EXPECT_EQ(Write({Create("/b", Operation::kEphemeral)}), Error::kSystemError);
    EXPECT_EQ(Write({Set("/a", kAnyVersion, "")}), Error::kOk);
  }
  room_.sessions = 0;
  EXPECT_EQ(Apply({.kind = Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = kTimeoutMinMs}),
            Error::kSystemError);
}

TEST_F(StoreTest, ASnapshotHasTheStateOfItsBeginning) {
  ASSERT_EQ(Write({Create("/a"), Create("/a/e", Operation::kEphemeral), Create("/c", Operation::kContainer), Create("/c/x")}),
            Error::kOk);
  const std::string expected = Saved();
  const uint64_t digest = store_.digest();
  std::string bytes;
  ByteWriter out(&bytes);
  store_.BeginSaving();
  ASSERT_EQ(Write({Delete("/c/x"), Set("/a"), Create("/later")}), Error::kOk);
  ASSERT_EQ(Apply({.kind = Transaction::kEnd}), Error::kOk);
  while (store_.SaveNext(out)) {
  }
  EXPECT_EQ(bytes, expected);
  Store loaded;
  ByteReader in(bytes);
  ASSERT_TRUE(loaded.Load(in, zxid_, /*extras=*/false));
  EXPECT_EQ(loaded.digest(), digest);
  EXPECT_EQ(loaded.ephemeral_count(), 1U);
}

TEST_F(StoreTest, ASessionWithATimeoutOfADaySurvivesASnapshot) {
  ASSERT_EQ(Apply({.kind = Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = 86'400'000}), Error::kOk);
  const std::string saved = Saved();
  Store loaded;
  ByteReader in(saved);
  ASSERT_TRUE(loaded.Load(in, zxid_, store_.has_extras()));
  EXPECT_EQ(loaded.digest(), store_.digest());
}

TEST_F(StoreTest, RefusesEveryPartOfASnapshot) {
  ASSERT_EQ(Write({Create("/a"), Create("/a/e", Operation::kEphemeral)}), Error::kOk);
  const std::string bytes = Saved();
  for (size_t size = 0; size < bytes.size(); ++size) {
    ByteReader in(std::string_view(bytes).substr(0, size));
    EXPECT_FALSE(Store().Load(in, zxid_, /*extras=*/false)) << size;
  }
}

TEST_F(StoreTest, PartsTakeEffectWithTheLastAndSurviveASnapshot) {
  const std::string whole = Encoded({.operations = {Create("/a"), Create("/b")}});
  const std::string_view bytes = whole;
  ASSERT_EQ(Apply({.kind = Transaction::kPart, .place = Transaction::kFirstPart, .part = bytes.substr(0, 9)}), Error::kOk);
  ASSERT_EQ(Apply({.kind = Transaction::kPart, .part = bytes.substr(9, 30)}), Error::kOk);
  EXPECT_EQ(store_.tree().Find("/a"), nullptr);
  const std::string saved = Saved();
  const uint64_t digest = store_.digest();
  ByteReader in(saved);
  ASSERT_TRUE(store_.Load(in, zxid_, /*extras=*/true));
  EXPECT_EQ(store_.digest(), digest);
  ASSERT_EQ(Apply({.kind = Transaction::kPart, .place = Transaction::kLastPart, .part = bytes.substr(39)}), Error::kOk);
  EXPECT_EQ(StatAt("/b").czxid, zxid_);
}

TEST_F(StoreTest, AnotherTransactionDropsUnfinishedParts) {
  const std::string whole = Encoded({.operations = {Create("/a")}});
  const std::string_view bytes = whole;
  ASSERT_EQ(Apply({.kind = Transaction::kPart, .place = Transaction::kFirstPart, .part = bytes.substr(0, 9)}), Error::kOk);
  ASSERT_EQ(Write({Create("/b")}), Error::kOk);
  EXPECT_EQ(Apply({.kind = Transaction::kPart, .place = Transaction::kLastPart, .part = bytes.substr(9)}),
            Error::kMarshallingError);
  EXPECT_EQ(store_.tree().Find("/a"), nullptr);
}

TEST_F(StoreTest, ThePartsOfEarlierTransactionsDoNotCountTowardsTheLimit) {
  ASSERT_EQ(Write({Create("/a")}), Error::kOk);
  const std::string data(256 << 10, 'x');
  const std::string whole = Encoded({.operations = {Set("/a", kAnyVersion, data)}});
  const std::string_view bytes = whole;
  for (int i = 0; i < 130; ++i) {  // more than the 32 MiB of one transaction
    ASSERT_EQ(Apply({.kind = Transaction::kPart, .place = Transaction::kFirstPart, .part = bytes.substr(0, 9)}), Error::kOk) << i;
    ASSERT_EQ(Apply({.kind = Transaction::kPart, .place = Transaction::kLastPart, .part = bytes.substr(9)}), Error::kOk) << i;
  }
}

TEST_F(StoreTest, ATtlSurvivesASnapshotAndIsJudgedByTheDateOfTheEntry) {
  Operation create = Create("/t", Operation::kTtl);
  create.ttl_ms = 100;
  EXPECT_FALSE(store_.has_extras());
  ASSERT_EQ(Apply({.date_ms = 1'000, .operations = {create}}), Error::kOk);
  const std::string saved = Saved();
  ByteReader in(saved);
  ASSERT_TRUE(store_.Load(in, zxid_, store_.has_extras()));
  for (const int64_t date_ms : {1'100, 1'101}) {
    Apply({.kind = Transaction::kReap, .date_ms = date_ms, .operations = {Delete("/t")}});
    EXPECT_EQ(store_.tree().Find("/t") == nullptr, date_ms > 1'100);
  }
  EXPECT_TRUE(store_.expiries().empty());
}

TEST(ZnodePath, FollowsZooKeepersRulesWithinLimits) {
  for (const char* path : {"/", "/a", "/a/.b", "/a/...", "/a b", "/\xc3\xa9"}) EXPECT_TRUE(IsZnodePath(path)) << path;
  for (const char* path : {"", "a", "/a/", "//a", "/a/./b", "/..", "/a\x01", "/\xee\x80\x80"})
    EXPECT_FALSE(IsZnodePath(path)) << path;
  EXPECT_FALSE(IsZnodePath("/" + std::string(kZnodePathBytesMax, 'a')));
}

}  // namespace
}  // namespace bramah::zk
