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
  void OnWritable(ConnId) override {}
  void OnDown(ConnId, CloseReason) override { ++down; }

  int up = 0;
  int down = 0;
};

TEST(VanishedTest, ALinkToAMachineThatIsGoneEndsThoughNothingIsSent) {
  if (unshare(CLONE_NEWNET) != 0 && unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0) GTEST_SKIP() << "run the test as root";
  ASSERT_TRUE(SetLoopback(true));
  asio::io_context io{1};
  Listening owner;
  Limits limits;
  limits.vanished = 2 * kSecond;
  Links links(io, limits, &owner);
  tcp::acceptor acceptor(io, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  tcp::socket peer(io);
  peer.connect(acceptor.local_endpoint());
  links.Accept(acceptor.accept(), v1::Hello(), nullptr);
  std::string hello;
  EncodeFrame(MessageKind::kHello, v1::Hello(), &hello);
  asio::write(peer, asio::buffer(hello));
  const auto until = [&io](const int& count) {
    const Time deadline = Now() + kDeadline;
    while (count == 0 && Now() < deadline) io.run_one_for(std::chrono::milliseconds(100));
    return count == 1;
  };
  ASSERT_TRUE(until(owner.up));
  ASSERT_TRUE(SetLoopback(false));
  EXPECT_TRUE(until(owner.down));
}

}  // namespace
}  // namespace bramah::net_real
