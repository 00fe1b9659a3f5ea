#include "cli/lock/watchdog.h"

#include <signal.h>
#include <unistd.h>

#include "cli/process/descendants.h"
#include "cli/process/process.h"
#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

class WatchdogTest : public testing::Test {
 protected:
  void SetUp() override {
    AdoptOrphans();
    ASSERT_EQ(command_.Start({{"sleep", "600"}, {}}), 0);
  }
  void TearDown() override {
    command_.Signal(SIGKILL);
    EXPECT_TRUE(WaitFor([this] { return command_.Poll(); }));
  }
  Process command_;
};

TEST_F(WatchdogTest, KillsWhatWasStartedOnceTheDeadlineHasPassed) {
  Watchdog watchdog;
  ASSERT_EQ(watchdog.Start(net_real::Now() + 3600 * kSecond), 0);
  watchdog.Feed(net_real::Now());
  EXPECT_TRUE(WaitFor([this] { return command_.Poll(); }));
  EXPECT_EQ(command_.exit_code(), 128 + SIGKILL);
  EXPECT_TRUE(watchdog.Stop());
}

TEST_F(WatchdogTest, HarmsNobodyWhileItIsFed) {
  Watchdog watchdog;
  Time deadline = net_real::Now() + 3600 * kSecond;
  ASSERT_EQ(watchdog.Start(deadline), 0);
  for (int i = 0; i < 1'000; ++i) watchdog.Feed(++deadline);
  EXPECT_FALSE(watchdog.Stop());
  EXPECT_FALSE(command_.Poll());
  EXPECT_EQ(Descendants(getpid(), 0).size(), 1u) << "it is gone";
}

TEST_F(WatchdogTest, IsReplacedAfterItWasKilled) {
  Watchdog watchdog;
  const Time deadline = net_real::Now() + 3600 * kSecond;
  ASSERT_EQ(watchdog.Start(deadline), 0);
  const pid_t first = watchdog.pid();
  ASSERT_EQ(kill(first, SIGKILL), 0);
  ASSERT_TRUE(WaitFor([&] {
    watchdog.Feed(deadline);
    return watchdog.pid() != first;
  }));
  watchdog.Feed(net_real::Now());
  EXPECT_TRUE(WaitFor([this] { return command_.Poll(); }));
  EXPECT_TRUE(watchdog.Stop());
}

TEST_F(WatchdogTest, HasANameOfItsOwn) {
  Watchdog watchdog;
  ASSERT_EQ(watchdog.Start(net_real::Now() + 3600 * kSecond), 0);
  EXPECT_TRUE(WaitFor([&] { return NameOf(watchdog.pid()).ends_with("(lock-watchdog)"); })) << NameOf(watchdog.pid());
}

// Ctrl-Z, Ctrl-C and `kill %1` go to a process group.
TEST_F(WatchdogTest, IsInNobodysGroupAndEndedByNobody) {
  Watchdog watchdog;
  ASSERT_EQ(watchdog.Start(net_real::Now() + 3600 * kSecond), 0);
  EXPECT_TRUE(WaitFor([&] { return getsid(watchdog.pid()) == watchdog.pid(); }));
  ASSERT_EQ(kill(watchdog.pid(), SIGTERM), 0);
  watchdog.Feed(net_real::Now());
  EXPECT_TRUE(WaitFor([this] { return command_.Poll(); })) << "SIGTERM has ended it";
}

}  // namespace
}  // namespace bramah::cli
