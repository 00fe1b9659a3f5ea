#include "core/zk/writes.h"

#include <string>
#include <string_view>

#include "core/zk/testing/jute_fields.h"
#include "gtest/gtest.h"

namespace bramah::zk {
namespace {

// The refusal that the write carries into the log if only 200 bytes are left, and those for locks.
Error RefusalOnFullVolume(OpCode op, std::string_view path, std::string_view data, int32_t mode_or_version) {
  Store store;
  store.Import("/old", {.data = Blob(std::string_view("12345"))});
  std::string body;
  JuteWriter out(&body);
  out.Text(path);
  if (op != OpCode::kDelete) out.Text(data);
  if (op == OpCode::kCreate) {
    out.Count(1);
    out.Int(31);
    out.Text("world");
    out.Text("anyone");
  }
  out.Int(mode_or_version);
  WriteEncoder encoder;
  WriteRequest request{.op = op};
  Transaction transaction;
  const WriteRules rules{.tree = &store.tree(), .room = 0, .lock_room = 200};
  EXPECT_TRUE(Decode(encoder.Encode(request, JuteReader(body), "", 0, rules), transaction));
  return transaction.operations.at(0).refusal;
}

// [ST-19]
TEST(WriteEncoderTest, AFullVolumeRefusesOnlyGrowthAndLeavesRoomForLocks) {
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kSetData, "/old", "123456", kAnyVersion), Error::kSystemError);
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kCreate, "/new", "x", 0), Error::kSystemError);
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kCreate, "/new", std::string(200, 'x'), Operation::kEphemeral), Error::kSystemError);
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kSetData, "/old", "54321", kAnyVersion), Error::kOk);
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kCreate, "/old", "exists", 0), Error::kOk);
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kCreate, "/lock-", "host", Operation::kEphemeral | Operation::kSequential), Error::kOk);
  EXPECT_EQ(RefusalOnFullVolume(OpCode::kDelete, "/old", "", kAnyVersion), Error::kOk);
}

TEST(WriteEncoderTest, TheOperationsOfAMultiMustFitTogether) {
  const auto create = [](std::string_view path) {
    return Jute(OpCode::kCreate, false, -1, path, std::string(1'000, 'x'), OpenAcl(), 0);
  };
  const Fields multi = Jute(create("/a"), create("/b"), -1, true, -1);
  const Store store;
  const WriteRules rules{.tree = &store.tree(), .room = 2'000, .lock_room = 2'000};
  WriteEncoder encoder;
  WriteRequest request{.op = OpCode::kMulti};
  Transaction transaction;
  ASSERT_TRUE(Decode(encoder.Encode(request, JuteReader(multi.bytes), "", 0, rules), transaction));
  EXPECT_EQ(transaction.operations.at(0).refusal, Error::kOk);
  EXPECT_EQ(transaction.operations.at(1).refusal, Error::kSystemError);
}

TEST(WriteEncoderTest, TheAclsOfEarlierRequestsDoNotCountTowardsTheLimit) {
  const Fields create = Jute("/a", "", AclOf("x509", std::string(15'000, 'n')), 0);
  WriteEncoder encoder;
  for (int i = 0; i < 100; ++i) {  // more than the 1 MiB of one request
    WriteRequest request{.op = OpCode::kCreate};
    Transaction transaction;
    ASSERT_TRUE(Decode(encoder.Encode(request, JuteReader(create.bytes), "", 0, {}), transaction)) << i;
    ASSERT_EQ(transaction.operations.at(0).refusal, Error::kOk) << i;
  }
}

}  // namespace
}  // namespace bramah::zk
