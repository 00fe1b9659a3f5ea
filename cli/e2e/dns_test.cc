// `bramah dns` on a real cell, asked by dig and through unbound.

#include <unistd.h>

#include <csignal>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "cli/local_cell/free_endpoints.h"
#include "cli/testing/test_cell.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

constexpr char kUnbound[] = "/usr/sbin/unbound";

class DnsTest : public CellTest {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    if (!HasDns()) GTEST_SKIP() << "built without ldns";
    if (access("/usr/bin/dig", X_OK) != 0) GTEST_SKIP() << "there is no /usr/bin/dig";
  }
  void Serve(std::vector<std::string> flags = {"--listen", "127.0.0.1:0"}) {
    flags.insert(flags.begin(), {"dns", "--zone", "demo.test", "--from", "/ls/local/dns"});
    server_ = Start(flags);
    ASSERT_TRUE(WaitFor([&] { return !LineAfter(server_->out(), "listening ").empty(); })) << server_->err();
    const std::string address = LineAfter(server_->out(), "listening ");
    port_ = address.substr(address.rfind(':') + 1);
  }
  void Put(const std::string& name, const std::string& contents) {
    ASSERT_EQ(Run({"put", "--parents", "/ls/local/dns/" + name, "-"}, contents).code, 0);
  }
  std::string Dig(std::vector<std::string> words) const {
    words.insert(words.begin(), {"/usr/bin/dig", "-r", "@127.0.0.1", "-p", port_});
    return Background(words, {}).Wait().out;
  }
  bool Resolves(const std::string& name, const std::string& lines) const {
    return WaitFor([&] { return Dig({"+short", name}) == lines; });
  }
  void ServeLargeAnswer() {
    ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
    std::string addresses;
    for (int i = 0; i < 200; ++i) absl::StrAppend(&addresses, "@ A 192.0.2.", i, "\n");
    Put("shop/web", addresses + "_http._tcp SRV 0 0 80 @\n");
    ASSERT_NO_FATAL_FAILURE(Serve());
    ASSERT_TRUE(WaitFor([&] { return LineAfter(server_->out(), "serving ") == "demo.test."; })) << server_->err();
  }
  bool GetsLargeAnswer(const char* option) const {
    return CountLines(Dig({"+short", option, "web.shop.demo.test"}), "192.") == 200;
  }
  bool Warns(const std::string& text) const {
    return WaitFor([&] { return server_->err().find(text) != std::string::npos; });
  }

  std::unique_ptr<Background> server_;
  std::string port_;  // that Dig asks
};

// [C-74]
TEST_F(DnsTest, AnIdleTcpConnectionIsClosed) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_NO_FATAL_FAILURE(Serve());
  asio::io_context io;
  asio::ip::tcp::socket idle(io);
  idle.connect({asio::ip::address_v4::loopback(), static_cast<uint16_t>(std::stoi(port_))});
  idle.non_blocking(true);
  EXPECT_TRUE(WaitFor([&idle] {
    char byte = 0;
    std::error_code error;
    idle.read_some(asio::buffer(&byte, 1), error);
    return error == asio::error::eof;
  }));
}

TEST_F(DnsTest, FindsTheElectedPrimaryAndTheMembersThroughAFailover) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  const auto first = Start({"elect", "--parents", "/ls/local/dns/primary", "--value", "@ A 192.0.2.1"});
  ASSERT_NO_FATAL_FAILURE(Serve());
  ASSERT_TRUE(Resolves("primary.demo.test", "192.0.2.1\n"));
  const auto second = Start({"elect", "/ls/local/dns/primary", "--value", "@ A 192.0.2.2"});
  const auto member = Start({"create", "--parents", "--ephemeral", "/ls/local/dns/web/+a", "@ A 192.0.2.9"});
  ASSERT_TRUE(Resolves("web.demo.test", "192.0.2.9\n"));
  kill(MasterProcess(), SIGKILL);
  EXPECT_EQ(Dig({"+short", "primary.demo.test"}), "192.0.2.1\n");
  first->process().Signal(SIGTERM);
  member->process().Signal(SIGTERM);
  EXPECT_TRUE(Resolves("primary.demo.test", "192.0.2.2\n"));
  EXPECT_TRUE(Resolves("web.demo.test", ""));
  server_->process().Signal(SIGTERM);
  EXPECT_EQ(server_->Wait().code, 0);
}

TEST_F(DnsTest, AnOutageGivesOldAnswersAndThenServfail) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_NO_FATAL_FAILURE(Serve({"--listen", "127.0.0.1:0", "--stale-for", "5s"}));
  EXPECT_TRUE(Warns("queries get SERVFAIL: /ls/local/dns")) << server_->err();
  EXPECT_THAT(Dig({"web.demo.test"}), HasSubstr("SERVFAIL"));
  Put("web", "@ A 192.0.2.1");
  ASSERT_TRUE(Resolves("web.demo.test", "192.0.2.1\n"));
  const std::vector<pid_t> replicas = ReplicaProcesses();
  SignalAll(replicas, SIGSTOP);
  EXPECT_TRUE(WaitFor([&] {
    const std::string response = Dig({"web.demo.test"});
    EXPECT_THAT(response, testing::AnyOf(HasSubstr("192.0.2.1"), HasSubstr("SERVFAIL")));
    return response.find("SERVFAIL") != std::string::npos;
  }));
  SignalAll(replicas, SIGCONT);
  EXPECT_TRUE(Resolves("web.demo.test", "192.0.2.1\n"));
}

TEST_F(DnsTest, ABadLineIsNamedAndSpoilsOnlyItsFile) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const std::vector<std::string> check = {"dns", "check", "--zone", "demo.test", "--from", "/ls/local/dns"};
  EXPECT_THAT(Run(check).err, HasSubstr("not_found"));
  Put("good", "@ A 192.0.2.1");
  EXPECT_EQ(Run(check).out, "records: 1, files with problems: 0\n");
  Put("bad", "@ A 192.0.2.2\n@ A 192.0.2\n");
  EXPECT_EQ(Run(check).code, 65);
  EXPECT_THAT(Run(check).out, HasSubstr("/ls/local/dns/bad:2: invalid A record"));
  Put("secret", "@ A 192.0.2.3");
  ASSERT_EQ(Run({"acl", "/ls/local/dns/secret", "--read", "nobody", "--force"}).code, 0);
  EXPECT_THAT(Run(check).out, HasSubstr("/ls/local/dns/secret: skipped"));
  ASSERT_NO_FATAL_FAILURE(Serve());
  EXPECT_TRUE(Warns("/ls/local/dns/bad:2: ")) << server_->err();
  EXPECT_TRUE(Warns("/ls/local/dns/secret is not served")) << server_->err();
  EXPECT_TRUE(Resolves("good.demo.test", "192.0.2.1\n"));
  EXPECT_EQ(Dig({"+short", "bad.demo.test"}), "");
  EXPECT_THAT(Run({"dns", "--zone", "demo.test", "--from", "/ls/local/dns", "--listen", "127.0.0.1:" + port_}).err,
              HasSubstr("port_in_use"));
}

TEST_F(DnsTest, ABadFileDoesNotInheritTheRecordsOfARemovedOne) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  Put("web", "@ A 192.0.2.1");
  ASSERT_NO_FATAL_FAILURE(Serve());
  server_->process().Signal(SIGSTOP);
  ASSERT_EQ(Run({"rm", "/ls/local/dns/web"}).code, 0);
  Put("web", "@ A 192.0.2");
  server_->process().Signal(SIGCONT);
  EXPECT_TRUE(Warns("/ls/local/dns/web:1: ")) << server_->err();
  EXPECT_THAT(Dig({"web.demo.test"}), HasSubstr("SERVFAIL"));
}

TEST_F(DnsTest, ALargeAnswerArrivesOverTcp) {
  ASSERT_NO_FATAL_FAILURE(ServeLargeAnswer());
  for (const char* option : {"+tcp", "+noedns", "+edns"}) EXPECT_TRUE(GetsLargeAnswer(option)) << option;
}

TEST_F(DnsTest, UnboundResolvesInnerNamesWithStrictMinimisationAndMixedCase) {
  if (access(kUnbound, X_OK) != 0) GTEST_SKIP() << "unbound is missing; run tools/setup";
  ASSERT_NO_FATAL_FAILURE(ServeLargeAnswer());
  const std::string endpoint = FreeEndpoints(1).at(0);
  const std::string resolver_port = endpoint.substr(endpoint.rfind(':') + 1);
  std::ofstream(scratch_ + "/unbound.conf")
      << "server:\n interface: 127.0.0.1\n port: " << resolver_port << "\n directory: \"" << scratch_ << "\"\n"
      << " username: \"\"\n chroot: \"\"\n pidfile: \"\"\n use-syslog: no\n do-ip6: no\n module-config: iterator\n"
      << " qname-minimisation-strict: yes\n use-caps-for-id: yes\n do-not-query-localhost: no\n local-zone: test. nodefault\n"
      << " outgoing-interface: 127.0.0.1\n"
      << "stub-zone:\n name: demo.test\n stub-addr: 127.0.0.1@" << port_ << "\n"
      << "forward-zone:\n name: .\n forward-addr: 127.0.0.1@" << port_ << "\n";  // so that it never asks the root servers
  const Background unbound({kUnbound, "-d", "-c", scratch_ + "/unbound.conf"}, {});
  port_ = resolver_port;
  ASSERT_TRUE(WaitFor([&] { return unbound.err().find("start of service") != std::string::npos; })) << unbound.err();
  EXPECT_EQ(Dig({"+short", "_http._tcp.web.shop.demo.test", "SRV"}), "0 0 80 web.shop.demo.test.\n");
  EXPECT_TRUE(GetsLargeAnswer("+edns"));
  EXPECT_THAT(Dig({"nothing.shop.demo.test"}), HasSubstr("NXDOMAIN"));
}

TEST_F(DnsTest, ARunningServerFollowsAcls) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  Put("web", "@ A 192.0.2.1");
  ASSERT_NO_FATAL_FAILURE(Serve({"--listen", "127.0.0.1:0", "--recheck-acls", "1s"}));
  ASSERT_TRUE(Resolves("web.demo.test", "192.0.2.1\n"));
  ASSERT_EQ(Run({"acl", "/ls/local/dns/web", "--read", "nobody", "--force"}).code, 0);
  EXPECT_TRUE(Resolves("web.demo.test", ""));
  ASSERT_EQ(Run({"acl", "/ls/local/dns/web", "--read", "everyone"}).code, 0);
  EXPECT_TRUE(Resolves("web.demo.test", "192.0.2.1\n"));
}

TEST_F(DnsTest, ALocalFileIsCheckedWithoutACell) {
  const std::vector<std::string> check = {"dns", "check", "--zone=demo.test", "--from=/ls/local/dns", "--file=-", "--as=web"};
  EXPECT_EQ(Run(check, "@ A 192.0.2.1\n").code, 0);
  const Finished bad = Run(check, "@ A 192.0.2.1\n@ A 192.0.2\n");
  EXPECT_EQ(bad.code, 65);
  EXPECT_THAT(bad.out, HasSubstr(":2: invalid A record"));
}

}  // namespace
}  // namespace bramah::cli
