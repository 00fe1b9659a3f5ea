#include "net_real/transport/listen_address.h"

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(ListenAddressTest, ANameHasAllItsAddresses) {
  asio::io_context io;
  std::error_code error;
  const auto addresses = AddressesToListen(io, {"localhost", 7000}, error);
  ASSERT_FALSE(error) << error.message();
  ASSERT_FALSE(addresses.empty());
  for (const auto& address : addresses) {
    EXPECT_TRUE(address.address().is_loopback());
    EXPECT_EQ(address.port(), 7000);
  }
}

TEST(ListenAddressTest, AnAddressIsItself) {
  asio::io_context io;
  std::error_code error;
  const auto addresses = AddressesToListen(io, {"192.0.2.7", 7000}, error);
  ASSERT_EQ(addresses.size(), 1u);
  EXPECT_EQ(addresses[0].address().to_string(), "192.0.2.7");
}

TEST(ListenAddressTest, LoopbackIsUnexpectedWhereTheEndpointDoesNotSayIt) {
  const auto loopback = asio::ip::make_address("127.0.1.1");
  EXPECT_TRUE(IsUnexpectedLoopback({"db1", 7000}, loopback));
  EXPECT_FALSE(IsUnexpectedLoopback({"localhost", 7000}, loopback));
  EXPECT_FALSE(IsUnexpectedLoopback({"127.0.1.1", 7000}, loopback));
  EXPECT_FALSE(IsUnexpectedLoopback({"db1", 7000}, asio::ip::make_address("192.0.2.7")));
}

}  // namespace
}  // namespace bramah::net_real
