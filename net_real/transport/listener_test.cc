#include "net_real/transport/listener.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <utility>
#include <vector>

namespace bramah::net_real {
namespace {

TEST(ListenerTest, AcceptsItsWholeQueueInOneRoundUpToTheLimit) {
  for (const auto& [open_max, expected] : {std::pair(100U, 20U), std::pair(7U, 7U)}) {
    asio::io_context io;
    Listener listener(io);
    std::vector<std::shared_ptr<void>> places;
    ASSERT_FALSE(listener.Bind(io, "127.0.0.1:0", /*exposed=*/false).has_value());
    ASSERT_FALSE(listener.Listen(open_max, [&](auto, const auto& place) { places.push_back(place); }).has_value());
    std::vector<asio::ip::tcp::socket> clients;
    while (clients.size() < 20) clients.emplace_back(io).connect({listener.address(), listener.port()});
    io.run_one();
    io.run_one();  // its turn among the clients
    EXPECT_EQ(places.size(), expected);
    listener.Close();
  }
}

TEST(ListenerTest, TheKernelQueuesOnlyFourRoundsOfDials) {
  asio::io_context io;
  Listener listener(io);
  ASSERT_FALSE(listener.Bind(io, "127.0.0.1:0", /*exposed=*/false).has_value());
  ASSERT_FALSE(listener.Listen(1'000, [](auto, const auto&) {}).has_value());
  asio::io_context dials;
  std::deque<asio::ip::tcp::socket> clients;
  while (clients.size() < 700) clients.emplace_back(dials).async_connect({listener.address(), listener.port()}, [](auto) {});
  const size_t connected = dials.poll();
  EXPECT_LT(connected, 600U);  // a few more than the queue holds may complete their handshakes
}

}  // namespace
}  // namespace bramah::net_real
