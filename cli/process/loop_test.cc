#include "cli/process/loop.h"

#include <signal.h>

#include <vector>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(SignalsTest, TellsWhichOnesCameAndThatAProcessSentThem) {
  asio::io_context io;
  std::vector<int> seen;
  const Signals signals(io, {SIGTERM, SIGUSR1}, [&](const Arrival& arrival) {
    EXPECT_FALSE(arrival.from_kernel);
    seen.push_back(arrival.number);
  });
  raise(SIGUSR1);
  raise(SIGTERM);
  raise(SIGUSR1);
  while (seen.size() < 3) io.run_one();
  EXPECT_EQ(seen, (std::vector<int>{SIGUSR1, SIGTERM, SIGUSR1}));
  EXPECT_EQ(EndAsAsked(128 + SIGINT), 128 + SIGINT) << "nobody pressed Ctrl-C";
}

TEST(SignalsTest, LeavesIgnoredWhatWasIgnored) {
  asio::io_context io;
  std::vector<int> seen;
  signal(SIGINT, SIG_IGN);
  {
    const Signals signals(io, {SIGINT, SIGTERM}, [&](int number) { seen.push_back(number); });
    raise(SIGINT);
    raise(SIGTERM);
    while (seen.empty()) io.run_one();
    EXPECT_EQ(seen, std::vector<int>{SIGTERM});
  }
  struct sigaction after;
  sigaction(SIGINT, nullptr, &after);
  EXPECT_EQ(after.sa_handler, SIG_IGN);
  sigaction(SIGTERM, nullptr, &after);
  EXPECT_EQ(after.sa_handler, SIG_DFL);
  signal(SIGINT, SIG_DFL);
}

TEST(SignalsTest, IsSilentOnceDestroyedAndGivesBackWhoListenedBefore) {
  asio::io_context io;
  int outer = 0;
  int inner = 0;
  const Signals first(io, {SIGUSR1}, [&](int) { ++outer; });
  {
    const Signals second(io, {SIGUSR1}, [&](int) { ++inner; });
    raise(SIGUSR1);
  }
  raise(SIGUSR1);
  while (outer == 0) io.run_one();
  io.poll();
  EXPECT_EQ(outer, 1);
  EXPECT_EQ(inner, 0);
}

}  // namespace
}  // namespace bramah::cli
