#include "net_real/transport/dialer.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

class DialerTest : public testing::Test {
 protected:
  DialerTest() : acceptor_(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0)), dialer_(std::make_shared<Dialer>(io_)) {}

  // A port of loopback at which nobody listens, for as long as this object lives.
  tcp::endpoint Closed() {
    closed_.emplace_back(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    return closed_.back().local_endpoint();
  }

  Dialer::Done Expect() {
    return [this](std::error_code error, tcp::socket socket) {
      ++answers_;
      error_ = error;
      if (!error) reached_ = socket.remote_endpoint();
    };
  }

  void Wait() {
    const Time deadline = Now() + kDeadline;
    while (answers_ == 0 && Now() < deadline) io_.run_one_for(std::chrono::milliseconds(100));
  }

  asio::io_context io_{1};
  tcp::acceptor acceptor_;
  std::vector<tcp::socket> closed_;  // bound, not listening
  std::shared_ptr<Dialer> dialer_;
  int answers_ = 0;
  std::error_code error_;
  std::optional<tcp::endpoint> reached_;
};

TEST_F(DialerTest, TriesOneAddressAfterTheOther) {
  dialer_->DialAny({Closed(), Closed(), acceptor_.local_endpoint()}, Now() + kDeadline, Expect());
  Wait();
  EXPECT_FALSE(error_) << error_.message();
  EXPECT_EQ(reached_, acceptor_.local_endpoint());
}

TEST_F(DialerTest, SaysWhatTheLastAddressSaid) {
  dialer_->DialAny({Closed(), Closed()}, Now() + kDeadline, Expect());
  Wait();
  EXPECT_EQ(error_, asio::error::connection_refused);
}

// A listener whose queue is full answers nobody, like a machine that is off.
TEST_F(DialerTest, ASilentAddressTakesNoMoreThanItsShare) {
  tcp::acceptor silent(io_);
  silent.open(tcp::v4());
  silent.bind({asio::ip::address_v4::loopback(), 0});
  silent.listen(0);
  std::vector<tcp::socket> queue;
  for (int i = 0; i < 4; ++i) {
    queue.emplace_back(io_);
    queue.back().async_connect(silent.local_endpoint(), [](std::error_code) {});
  }
  io_.poll();
  dialer_->DialAny({silent.local_endpoint(), acceptor_.local_endpoint()}, Now() + 400 * kMillisecond, Expect());
  Wait();
  EXPECT_EQ(reached_, acceptor_.local_endpoint()) << error_.message();
}

TEST_F(DialerTest, FindsTheAddressesOfLocalhost) {
  dialer_->Dial("localhost:" + std::to_string(acceptor_.local_endpoint().port()), Now() + kDeadline, Expect());
  Wait();
  EXPECT_EQ(reached_, acceptor_.local_endpoint()) << error_.message();
}

// The resolver knows localhost, but at a silent address. No other test spells the name so, and shares its record.
TEST_F(DialerTest, FallsBackToTheAddressAtWhichANameWasReached) {
  tcp::acceptor silent(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  silent.listen(0);
  std::vector<tcp::socket> queue;
  queue.reserve(4);
  for (int i = 0; i < 4; ++i) queue.emplace_back(io_).async_connect(silent.local_endpoint(), [](std::error_code) {});
  io_.poll();
  tcp::acceptor elsewhere(io_, tcp::endpoint(asio::ip::make_address("127.0.0.77"), silent.local_endpoint().port()));
  Lookup::Reached("LOCALHOST", elsewhere.local_endpoint().address(), v1::Hello());
  Lookup::Choose("LOCALHOST");  // This turn was the resolver's.
  dialer_->Dial("LOCALHOST:" + std::to_string(elsewhere.local_endpoint().port()), Now() + 10 * kDeadline, Expect());
  Wait();
  EXPECT_EQ(reached_, elsewhere.local_endpoint()) << error_.message();
}

TEST_F(DialerTest, WhatIsNoEndpointIsAnError) {
  dialer_->Dial("nowhere", Now() + kDeadline, Expect());
  Wait();
  EXPECT_EQ(error_, asio::error::host_not_found);
}

TEST_F(DialerTest, SaysNothingOnceCancelled) {
  dialer_->Dial("localhost:" + std::to_string(acceptor_.local_endpoint().port()), Now() + kDeadline, Expect());
  dialer_->Cancel();
  std::weak_ptr<Dialer> left = dialer_;
  dialer_.reset();
  io_.run_for(std::chrono::milliseconds(20));
  EXPECT_EQ(answers_, 0);
  EXPECT_TRUE(left.expired());
}

TEST_F(DialerTest, KnowsASocketThatMetItself) {
  tcp::socket socket(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  socket.connect(socket.local_endpoint());
  EXPECT_TRUE(IsConnectedToItself(socket));
  tcp::socket other(io_);
  other.connect(acceptor_.local_endpoint());
  EXPECT_FALSE(IsConnectedToItself(other));
}

}  // namespace
}  // namespace bramah::net_real
