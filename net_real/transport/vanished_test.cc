// Peers that vanish without a word, in a network of the test's own that can be taken down.
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "asio/buffer.hpp"
#include "asio/write.hpp"
#include "core/wire/frame.h"
#include "gtest/gtest.h"
#include "net_real/testing/test_deadline.h"
#include "net_real/transport/links.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

bool SetLoopback(bool up) {
  const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  ifreq request{};
  std::string("lo").copy(request.ifr_name, IFNAMSIZ - 1);
  request.ifr_flags = up ? IFF_UP : 0;
  const bool done = ioctl(fd, SIOCSIFFLAGS, &request) == 0;
  close(fd);
  return done;
}

class Listening : public LinksOwner {
 public:
  std::optional<v1::Farewell> OnGuest(ConnId, const v1::Hello&) override { return std::nullopt; }
  void OnLeft(ConnId) override {}
  void OnUp(ConnId, const v1::Hello&) override { ++up; }
  void OnMessage(ConnId, const Message&) override {}
  void OnDown(ConnId, CloseReason) override { ++down; }

  int up = 0;
  int down = 0;
};

class VanishedTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (unshare(CLONE_NEWNET) != 0 && unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0) GTEST_SKIP() << "run the test as root";
    ASSERT_TRUE(SetLoopback(true));
    acceptor_ = tcp::acceptor(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    EncodeFrame(MessageKind::kHello, v1::Hello(), &hello_);
  }
  bool Await(const int& count) {
    const Time deadline = Now() + kDeadline;
    while (count == 0 && Now() < deadline) io_.run_one_for(std::chrono::milliseconds(100));
    return count == 1;
  }

  asio::io_context io_{1};
  tcp::acceptor acceptor_{io_};
  tcp::socket peer_{io_};
  std::string hello_;
  Listening owner_;
  Limits limits_;
};

TEST_F(VanishedTest, ALinkToAMachineThatIsGoneEndsThoughNothingIsSent) {
  limits_.vanished = 2 * kSecond;
  Links links(io_, limits_, &owner_);
  peer_.connect(acceptor_.local_endpoint());
  links.Accept(acceptor_.accept(), v1::Hello(), nullptr);
  asio::write(peer_, asio::buffer(hello_));
  ASSERT_TRUE(Await(owner_.up));
  ASSERT_TRUE(SetLoopback(false));
  EXPECT_TRUE(Await(owner_.down));
}

TEST_F(VanishedTest, AReplicaDoesNotWaitForTheBackOffOfTcp) {
  limits_.vanished = 10 * kDeadline;
  Links links(io_, limits_, &owner_);
  v1::Hello of_replica;
  of_replica.set_role(v1::Hello::PEER);
  links.Dial(ConnId(1), "127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port()), of_replica);
  acceptor_.async_accept(peer_, [this](std::error_code) { asio::write(peer_, asio::buffer(hello_)); });
  ASSERT_TRUE(Await(owner_.up));
  ASSERT_TRUE(SetLoopback(false));
  links.Queue(ConnId(1), "unacknowledged");
  links.FlushAll();
  EXPECT_TRUE(Await(owner_.down));
}

}  // namespace
}  // namespace bramah::net_real
