#include "cli/znode/znode_messages.h"

#include <string>
#include <vector>

#include "core/zk/jute.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

std::string ChildrenResponse(int32_t xid, const std::vector<std::string>& names) {
  std::string frame;
  zk::JuteWriter out(&frame);
  out.Int(xid);
  out.Long(7);
  out.Int(0);
  out.Count(names.size());
  for (const std::string& name : names) out.Text(name);
  return frame;
}

TEST(ZnodeMessagesTest, RejectsATruncatedResponseAndThatOfAnotherRequest) {
  const std::string frame = ChildrenResponse(3, {"a", "bc"});
  EXPECT_EQ(DecodeZkResponse(3, zk::OpCode::kGetChildren, frame).value().children, (std::vector<std::string>{"a", "bc"}));
  EXPECT_FALSE(DecodeZkResponse(4, zk::OpCode::kGetChildren, frame).has_value());
  for (size_t size = 0; size < frame.size(); ++size)
    EXPECT_FALSE(DecodeZkResponse(3, zk::OpCode::kGetChildren, frame.substr(0, size)).has_value()) << size;
}

TEST(ZnodeMessagesTest, RejectsNamesThatWouldLeadAListingElsewhere) {
  for (const std::string name : {"", "/", "a/b"})
    EXPECT_FALSE(DecodeZkResponse(3, zk::OpCode::kGetChildren, ChildrenResponse(3, {name})).has_value()) << name;
}

}  // namespace
}  // namespace bramah::cli
