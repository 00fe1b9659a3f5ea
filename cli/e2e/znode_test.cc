// `bramah znode` on the znodes that every cell has. tools/zookeeper/znode_test.py covers those that need a client to create them.
#include <string>
#include <vector>

#include "cli/testing/test_binary.h"
#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

class ZnodeTest : public CellTest {
 protected:
  void ExpectReadsAndLeavesNoSession() {
    EXPECT_EQ(Run({"znode", "ls", "-R", "/"}).out, "/zookeeper\n/zookeeper/config\n/zookeeper/quota\n");
    EXPECT_EQ(LineAfter(Run({"znode", "stat", "/zookeeper"}).out, "acl              "), "world:anyone:cdrwa");
    EXPECT_EQ(Run({"znode", "cat", "/missing"}).code, 75);
    const Finished sessions = Run({"sessions", "list"});
    EXPECT_EQ(sessions.code, 0) << sessions.err;
    EXPECT_EQ(sessions.out.find("ZooKeeper"), std::string::npos) << sessions.out;
  }
};

TEST_F(ZnodeTest, ReadsInPlaintext) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--zookeeper"}));
  ExpectReadsAndLeavesNoSession();
}

TEST_F(ZnodeTest, ReadsWithTls) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--zookeeper", "--tls"}));
  ExpectReadsAndLeavesNoSession();
}

}  // namespace
}  // namespace bramah::cli
