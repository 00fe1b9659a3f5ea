#include "net_real/transport/listener.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace bramah::net_real
