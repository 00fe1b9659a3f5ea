#include "sim/zk/watch_checker.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace bramah::sim {
namespace {

// One connection watches the znode /a, which exists, and another client writes.
class ZkWatchCheckerTest : public testing::Test {
 protected:
  ZkWatchCheckerTest() {
    Write({.op = zk::OpCode::kCreate, .path = "/a"});
    EXPECT_EQ(Ping(), "");
  }

  void Write(const ZkRequest& request) {
    zxid_ = zxid_.Next();
    EXPECT_EQ(model_.Write({.zxid = zxid_, .session = SessionId(1), .caller = {.number = 1}}, request).error, zk::Error::kOk);
  }
  void Change(const std::string& path) { Write({.op = zk::OpCode::kSetData, .path = path}); }
  // The connection gets a response that shows all writes so far. Returns the id of the broken promise, or an empty string.
  std::string Answer(const ZkRequest& request, zk::Error error = zk::Error::kOk) {
    const std::optional<ZkFinding> finding = checker_.Answered(model_, zxid_, {.number = 2}, request, error);
    return finding.has_value() ? std::string(finding->checker) : "";
  }
  std::string Ping() { return Answer({}); }
  void WatchOnce() { EXPECT_EQ(Answer({.op = zk::OpCode::kGetData, .path = "/a", .watch = true}), ""); }
  // Sets the watch of /a again, as a client does on a new connection that has seen the writes up to `seen`.
  std::string SetAgain(Position seen) {
    return Answer({.op = zk::OpCode::kSetWatches, .watches = {{ZkWatch::kData, "/a"}}, .seen = seen});
  }

  ZkModel model_;
  Position zxid_;
  ZkWatchChecker checker_;
};

TEST_F(ZkWatchCheckerTest, AcceptsOneEventForAWatchThatFiresOnce) {
  WatchOnce();
  Change("/a");
  Change("/a");
  checker_.Received({ZkEvent::kDataChanged, "/a"});
  EXPECT_EQ(Ping(), "");
}

TEST_F(ZkWatchCheckerTest, ReportsASecondEventForAWatchThatFiresOnce) {
  WatchOnce();
  for (int write = 0; write < 2; ++write) {
    Change("/a");
    checker_.Received({ZkEvent::kDataChanged, "/a"});
  }
  EXPECT_EQ(Ping(), "zk.watch_order");
}

TEST_F(ZkWatchCheckerTest, ReportsAnEventOfTheWrongKind) {
  WatchOnce();
  Change("/a");
  checker_.Received({ZkEvent::kDeleted, "/a"});
  EXPECT_EQ(Ping(), "zk.watch_order");
}

TEST_F(ZkWatchCheckerTest, ARecursiveWatchFiresForEveryChangeBelowItsPath) {
  EXPECT_EQ(Answer({.op = zk::OpCode::kAddWatch, .path = "/a", .watch = true}), "");
  Write({.op = zk::OpCode::kCreate, .path = "/a/b"});
  checker_.Received({ZkEvent::kCreated, "/a/b"});
  EXPECT_EQ(Ping(), "");
  Change("/a/b");
  EXPECT_EQ(Ping(), "zk.watch_order");
}

TEST_F(ZkWatchCheckerTest, AWatchThatIsSetAgainFiresForWhatWasMissed) {
  const Position seen = zxid_;
  Change("/a");
  checker_.Received({ZkEvent::kDataChanged, "/a"});
  EXPECT_EQ(SetAgain(seen), "");
  EXPECT_EQ(SetAgain(seen), "zk.watch_kept");
}

TEST_F(ZkWatchCheckerTest, AWatchThatIsSetAgainStaysInForce) {
  EXPECT_EQ(SetAgain(zxid_), "");
  Change("/a");
  EXPECT_EQ(Ping(), "zk.watch_kept");
}

TEST_F(ZkWatchCheckerTest, AWatchCanBeRemovedOnlyOnce) {
  constexpr int32_t kAnyWatchType = 3;
  const ZkRequest remove{.op = zk::OpCode::kRemoveWatches, .path = "/a", .mode = kAnyWatchType};
  WatchOnce();
  EXPECT_EQ(Answer(remove), "");
  EXPECT_EQ(Answer(remove, zk::Error::kNoWatcher), "");
  EXPECT_EQ(Answer(remove), "zk.watch_order");
}

}  // namespace
}  // namespace bramah::sim
