#include "cli/lock/watchdog.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <tuple>
#include <vector>

#include "cli/process/descendants.h"
#include "cli/process/process.h"
#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

Time InAnHour() { return net_real::Now() + 3600 * kSecond; }

class WatchdogTest : public testing::Test {
 protected:
  // Starts a command with an orphan, which has a session of its own.
  void StartCommandWithOrphan() {
    ASSERT_EQ(watchdog_.Start({{"sh", "-c", "(setsid sleep 600 &); exec sleep 600"}, {}}, InAnHour()), 0);
    ASSERT_TRUE(WaitFor([this] { return NameOf(watchdog_.command()).ends_with("(sleep)"); }));
  }
  bool KillsAll() {
    return WaitFor([this] {
      watchdog_.HasDied();
      watchdog_.KillProcesses();
      return watchdog_.Rest() == guard::Facts::kNothing;
    });
  }

  Watchdog watchdog_;
};

TEST_F(WatchdogTest, KillsAllThatTheCommandHasStartedOnceTheDeadlineHasPassed) {
  ASSERT_NO_FATAL_FAILURE(StartCommandWithOrphan());
  EXPECT_EQ(watchdog_.Processes().size(), 2U);
  EXPECT_FALSE(watchdog_.is_late());
  watchdog_.Feed(net_real::Now());
  ASSERT_TRUE(WaitFor([this] { return watchdog_.command_ended() && watchdog_.Processes().empty(); }));
  EXPECT_EQ(ExitCodeOfEnd(watchdog_.command_status()), 128 + SIGKILL);
  EXPECT_TRUE(watchdog_.is_late());
}

TEST_F(WatchdogTest, ReportsACommandThatCannotRun) { EXPECT_EQ(watchdog_.Start({{"/no/such/program"}, {}}, InAnHour()), ENOENT); }

TEST_F(WatchdogTest, ReportsTheStopsAndTheEndOfTheCommand) {
  ASSERT_EQ(watchdog_.Start({{"sh", "-c", "kill -STOP $$; exit 3"}, {}}, InAnHour()), 0);
  EXPECT_TRUE(WaitFor([this] { return watchdog_.command_stopped(); }));
  EXPECT_FALSE(watchdog_.command_ended());
  watchdog_.SignalCommand(SIGCONT);
  EXPECT_FALSE(watchdog_.command_stopped());
  ASSERT_TRUE(WaitFor([this] { return watchdog_.command_ended(); }));
  EXPECT_EQ(ExitCodeOfEnd(watchdog_.command_status()), 3);
}

// Ctrl-Z, Ctrl-C and `kill %1` go to a process group, and `pkill bramah` goes by the name.
TEST_F(WatchdogTest, HasASessionAndANameOfItsOwnWhileTheCommandStaysInTheHoldersGroup) {
  ASSERT_NO_FATAL_FAILURE(StartCommandWithOrphan());
  EXPECT_EQ(getsid(watchdog_.pid()), watchdog_.pid());
  EXPECT_TRUE(NameOf(watchdog_.pid()).ends_with("(lock-watchdog)")) << NameOf(watchdog_.pid());
  EXPECT_EQ(getpgid(watchdog_.command()), getpgrp());
  EXPECT_TRUE(KillsAll());
}

TEST_F(WatchdogTest, ADaemonHasASessionOfItsOwnAndHasClosedItsDescriptors) {
  const std::string closes = "for fd in /proc/$$/fd/*; do eval \"exec ${fd##*/}>&-\"; done; ";
  for (const auto& [wrapper, prelude, rest] : {std::tuple("setsid -f", closes, guard::Facts::kOnlyDaemons),
                                               std::tuple("setsid -f", std::string(), guard::Facts::kWork),
                                               std::tuple("", closes, guard::Facts::kWork)}) {
    Watchdog watchdog;
    const std::string script = std::string(wrapper) + " bash -c \"$0\" &";
    ASSERT_EQ(watchdog.Start({{"sh", "-c", script, prelude + "exec sleep 600"}, {}}, InAnHour()), 0);
    ASSERT_TRUE(WaitFor([&watchdog] {
      const std::vector<pid_t> all = watchdog.Processes();
      return watchdog.command_ended() && all.size() == 1 && NameOf(all[0]).ends_with("(sleep)");
    }));
    EXPECT_EQ(watchdog.Rest(), rest) << script << prelude;
    watchdog.KillProcesses();
    EXPECT_TRUE(WaitFor([&watchdog] { return watchdog.Rest() == guard::Facts::kNothing; }));
  }
}

TEST_F(WatchdogTest, IsContinuedAfterItWasStopped) {
  ASSERT_EQ(watchdog_.Start({{"sleep", "600"}, {}}, InAnHour()), 0);
  ASSERT_EQ(kill(watchdog_.pid(), SIGSTOP), 0);
  watchdog_.SignalCommand(SIGTERM);
  EXPECT_TRUE(WaitFor([this] { return !watchdog_.HasDied() && watchdog_.command_ended(); }));
}

TEST(WatchdogStartTest, EndsAlthoughTheCommandStopsTheWatchdogAtOnce) {
  for (int starts = 0; starts < 50; ++starts) {
    Watchdog watchdog;
    ASSERT_EQ(watchdog.Start({{"sh", "-c", "kill -STOP $PPID"}, {}}, InAnHour()), 0);
    EXPECT_TRUE(WaitFor([&watchdog] { return !watchdog.HasDied() && watchdog.command_ended(); }));
  }
}

TEST_F(WatchdogTest, AfterItsDeathTheHolderKillsTheCommandsProcessesAndNoOthers) {
  Process logger;
  ASSERT_EQ(logger.Start({{"sleep", "600"}, {}}), 0);
  ASSERT_NO_FATAL_FAILURE(StartCommandWithOrphan());
  ASSERT_EQ(kill(watchdog_.pid(), SIGKILL), 0);
  ASSERT_TRUE(WaitFor([this] { return watchdog_.HasDied(); }));
  EXPECT_TRUE(KillsAll());
  EXPECT_EQ(Descendants(getpid(), 0), std::vector{logger.pid()});
  logger.Signal(SIGKILL);
  EXPECT_TRUE(WaitFor([&logger] { return logger.Poll(); }));
}

}  // namespace
}  // namespace bramah::cli
