// Dialling in a network of the test's own, whose names and ports it can choose.
#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "gtest/gtest.h"
#include "net_real/testing/test_deadline.h"
#include "net_real/transport/dialer.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

bool WriteFile(const std::string& path, const std::string& text) {
  std::ofstream file(path);
  file << text;
  file.close();
  return file.good();
}

bool LoopbackUp() {
  const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  ifreq request{};
  std::string("lo").copy(request.ifr_name, IFNAMSIZ - 1);
  request.ifr_flags = IFF_UP;
  const bool up = ioctl(fd, SIOCSIFFLAGS, &request) == 0;
  close(fd);
  return up;
}

// Root may have namespaces as it is; others need one of users, too, in which they are root.
bool Enter() {
  if (unshare(CLONE_NEWNET | CLONE_NEWNS) == 0) return true;
  const std::string user = std::to_string(getuid()), group = std::to_string(getgid());
  return unshare(CLONE_NEWUSER | CLONE_NEWNET | CLONE_NEWNS) == 0 && WriteFile("/proc/self/setgroups", "deny") &&
         WriteFile("/proc/self/uid_map", "0 " + user + " 1") && WriteFile("/proc/self/gid_map", "0 " + group + " 1");
}

class OwnNetworkTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    const std::string hosts = testing::TempDir() + "/hosts";
    entered_ = Enter() && mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 && LoopbackUp() &&
               WriteFile(hosts, "::1 localhost\n127.0.0.1 localhost\n127.0.0.1 cell\n127.0.0.2 cell\n") &&
               mount(hosts.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr) == 0;
  }
  void SetUp() override {
    if (!entered_) GTEST_SKIP() << "this user may not have namespaces here: run the test as root";
  }

  std::error_code Dial(const std::string& endpoint) {
    std::optional<std::error_code> result;
    const auto dialer = std::make_shared<Dialer>(io_);
    dialer->Dial(endpoint, Now() + kDeadline, [&](std::error_code error, tcp::socket socket) {
      std::error_code ignored;
      reached_ = socket.remote_endpoint(ignored);
      result = error;
    });
    const Time deadline = Now() + 2 * kDeadline;
    io_.restart();
    while (!result.has_value() && Now() < deadline) io_.run_one_for(std::chrono::milliseconds(100));
    return result.value_or(asio::error::timed_out);
  }

  static bool entered_;
  asio::io_context io_{1};
  tcp::endpoint reached_;  // by the latest dial that succeeded
};

bool OwnNetworkTest::entered_ = false;

TEST_F(OwnNetworkTest, ANameLeadsToThePeerWhicheverOfItsAddressesThatIs) {
  tcp::acceptor acceptor(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  EXPECT_EQ(Dial("localhost:" + std::to_string(acceptor.local_endpoint().port())), std::error_code());
}

// At the first one may be a replica that hears nobody.
TEST_F(OwnNetworkTest, TheAddressesOfANameTakeTurns) {
  const tcp::acceptor acceptor(io_, tcp::endpoint(asio::ip::address_v4::any(), 0));
  const std::string endpoint = "cell:" + std::to_string(acceptor.local_endpoint().port());
  ASSERT_EQ(Dial(endpoint), std::error_code());
  const tcp::endpoint first = reached_;
  ASSERT_EQ(Dial(endpoint), std::error_code());
  EXPECT_NE(reached_, first);
  ASSERT_EQ(Dial(endpoint), std::error_code());
  EXPECT_EQ(reached_, first);
}

// The kernel has two ports to dial from, and nobody listens at either: every second attempt would meet itself.
TEST_F(OwnNetworkTest, WhereNobodyListensNobodyAnswers) {
  ASSERT_TRUE(WriteFile("/proc/sys/net/ipv4/ip_local_port_range", "40000 40001"));
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(Dial("127.0.0.1:40000"), asio::error::connection_refused);
    EXPECT_EQ(Dial("127.0.0.1:40001"), asio::error::connection_refused);
  }
}

}  // namespace
}  // namespace bramah::net_real
