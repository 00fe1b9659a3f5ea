// `bramah locks list`, and the options that `lock` and `elect` share, against a real cell.
#include <csignal>
#include <string>

#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

class LocksTest : public ServersTest {
 protected:
  nlohmann::json Locks() { return nlohmann::json::parse(Run({"locks", "list", "-o", "json"}).out)["locks"]; }
  // Until there is one lock, with so many of `what`.
  bool AwaitLock(const char* what, int count) {
    return WaitFor([&] {
      const nlohmann::json locks = Locks();
      return locks.size() == 1 && locks[0][what] == count;
    });
  }
};

TEST_F(LocksTest, ListsTheHolderTheWaiterAndThenTheLockDelay) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  EXPECT_TRUE(Locks().empty());
  const auto holder = StartBramah({"elect", "/ls/solo/a", "--value", "x", "--lease", "2s", "--lock-delay", "1m"}, environment_);
  ASSERT_TRUE(AwaitLock("holder_count", 1)) << holder->err();
  const auto waiter = StartBramah({"lock", "/ls/solo/a", "--principal", "bob", "--", "true"}, environment_);
  ASSERT_TRUE(AwaitLock("waiter_count", 1)) << waiter->err();
  const nlohmann::json lock = Locks()[0];
  EXPECT_EQ(lock["path"], "/ls/local/a");
  EXPECT_EQ(lock["holders"][0]["pid"], holder->process().pid());
  EXPECT_TRUE(lock["holders"][0]["since"].is_string());
  EXPECT_EQ(lock["waiters"][0]["principal"], "bob");
  const std::string table = Run({"locks", "list", "/ls/solo/a"}).out;
  EXPECT_LT(table.find("/ls/solo/a  held "), table.find("/ls/solo/a  waiting ")) << table;
  EXPECT_NE(table.find("/ls/solo/a  waiting "), std::string::npos) << table;

  ASSERT_TRUE(WaitFor([&] { return holder->out().find("elected") != std::string::npos; }));
  holder->process().Signal(SIGKILL);
  ASSERT_TRUE(AwaitLock("holder_count", 0));
  EXPECT_GT(Locks()[0]["lock_delay_ms"], 0);
  EXPECT_NE(Run({"locks", "list"}).out.find("delayed"), std::string::npos);
}

TEST_F(LocksTest, MakesParentsAndRemovesAnEphemeralLockFile) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  EXPECT_EQ(Run({"lock", "/ls/solo/a/b/c", "--", "true"}).code, 75);
  const Finished locked = Run({"lock", "/ls/solo/a/b/c", "--parents", "--ephemeral", "--", "true"});
  EXPECT_EQ(locked.code, 0) << locked.err;
  const Finished listed = Run({"ls", "/ls/solo/a/b"});
  EXPECT_EQ(listed.code, 0) << listed.err;
  EXPECT_EQ(listed.out, "");
  EXPECT_EQ(Run({"put", "--parents", "/ls/solo/x/y/z", "1"}).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/solo/x/y/z"}).out, "1");
}

TEST_F(LocksTest, RefusesALeaseOutsideItsRange) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  for (const char* lease : {"0s", "1999ms", "61s"}) {
    const Finished refused = Run({"lock", "/ls/solo/a", "--lease", lease, "--", "true"});
    EXPECT_EQ(refused.code, 64) << lease << ": " << refused.err;
  }
}

}  // namespace
}  // namespace bramah::cli
