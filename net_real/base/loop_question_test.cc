#include "net_real/base/loop_question.h"

#include <thread>

#include "asio/executor_work_guard.hpp"
#include "gtest/gtest.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {
namespace {

TEST(LoopQuestionTest, IsAnsweredOnTheThreadOfTheLoop) {
  asio::io_context io;
  LoopQuestion<std::thread::id> question(io, [] { return std::this_thread::get_id(); });
  const auto work = asio::make_work_guard(io);
  std::thread loop([&io] { io.run(); });
  EXPECT_EQ(question.Ask(kDeadline), loop.get_id());
  EXPECT_EQ(question.Ask(kDeadline), loop.get_id());
  io.stop();
  loop.join();
}

TEST(LoopQuestionTest, ALoopThatStandsStillIsAskedOnce) {
  asio::io_context io;
  int asked = 0;
  LoopQuestion<int> question(io, [&asked] { return ++asked; });
  EXPECT_FALSE(question.Ask(kMillisecond).has_value());
  EXPECT_FALSE(question.Ask(kMillisecond).has_value());
  io.poll();
  EXPECT_EQ(asked, 1);
}

}  // namespace
}  // namespace bramah::net_real
