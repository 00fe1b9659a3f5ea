#include "net_real/transport/client_queue.h"

#include <gtest/gtest.h>

#include "asio/post.hpp"

namespace bramah::net_real {
namespace {

TEST(ClientQueue, KeepsItsOrderAndLetsOtherWorkPass) {
  asio::io_context io;
  auto& queue = asio::use_service<ClientQueue>(io);
  int done = 0;
  int done_before_other = 0;
  for (int i = 0; i < 1'000; ++i) {
    queue.Push([&, i] {
      EXPECT_EQ(done++, i);
      if (i == 500) asio::post(io, [&] { done_before_other = done; });
    });
  }
  EXPECT_GT(queue.Delay(kNever), 0);
  io.run();
  EXPECT_EQ(done, 1'000);
  EXPECT_GT(done_before_other, 500);
  EXPECT_LE(done_before_other, 564);
  EXPECT_EQ(queue.Delay(kNever), 0);
}

}  // namespace
}  // namespace bramah::net_real
