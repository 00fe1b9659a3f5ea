// The dashboard of a real cell, by HTTP. tools/browser tests the page itself.

#include <csignal>
#include <string>

#include "asio/ip/tcp.hpp"
#include "cli/testing/test_cell.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class DashboardTest : public CellTest {
 protected:
  void UpWithDashboard(std::vector<std::string> flags) {
    flags.emplace_back("--dashboard");
    ASSERT_NO_FATAL_FAILURE(Up(flags));
    ASSERT_TRUE(WaitFor([&] { return !LineAfter(cell_->out(), "dashboard: http://127.0.0.1:").empty(); })) << cell_->err();
    const std::string rest = LineAfter(cell_->out(), "dashboard: http://127.0.0.1:");
    port_ = rest.substr(0, rest.find('/'));
    root_ = rest.substr(rest.find('/'));
  }

  // The whole response.
  std::string Fetch(const std::string& request, const std::string& host = "localhost") const {
    asio::ip::tcp::iostream stream("127.0.0.1", port_);
    stream << request << " HTTP/1.1\r\nHost: " << host << "\r\n\r\n" << std::flush;
    return {std::istreambuf_iterator<char>(stream), std::istreambuf_iterator<char>()};
  }

  nlohmann::json Get(const std::string& path) const {
    const std::string response = Fetch("GET " + root_ + path);
    return nlohmann::json::parse(response.substr(response.find("\r\n\r\n")));
  }

  bool Shows(const char* part, const std::string& text) const {
    return WaitFor([&] { return Get("data")[part].dump().find(text) != std::string::npos; });
  }

  std::string port_;
  std::string root_;  // "/TOKEN/"
};

TEST_F(DashboardTest, ShowsLocksSessionsTheTreeAndAFailover) {
  ASSERT_NO_FATAL_FAILURE(UpWithDashboard({"-n", "3"}));
  const auto holder = Start({"elect", "/ls/local/a b", "--value", "1", "--principal", "ann"});
  ASSERT_TRUE(WaitFor([&] { return Run({"cat", "/ls/local/a b"}).out == "1"; }));
  const auto waiter = Start({"elect", "/ls/local/a b", "--value", "2", "--principal", "bob"});
  EXPECT_TRUE(Shows("locks", "waiting")) << Get("data")["locks"];
  EXPECT_EQ(Get("data")["locks"]["rows"][0][3], "ann");
  EXPECT_TRUE(Shows("sessions", "ann"));
  EXPECT_TRUE(WaitFor([&] { return Get("tree/")["children"].dump().find("a b") != std::string::npos; }));
  EXPECT_NE(Get("tree/no%20such")["problem"], "");
  EXPECT_TRUE(Shows("headline", "1 more replica may fail"));
  kill(MasterProcess(), SIGKILL);
  EXPECT_TRUE(Shows("headline", "no more replicas may fail"));
  EXPECT_TRUE(Shows("events", "stopped responding"));
  EXPECT_TRUE(Shows("events", "master: serving"));
}

TEST_F(DashboardTest, TheTreeFollowsTheMasterAwayFromACutOffReplica) {
  ASSERT_NO_FATAL_FAILURE(UpWithDashboard({"-n", "3", "--dir", scratch_ + "/cell"}));
  EXPECT_EQ(Get("tree/")["problem"], "");
  ASSERT_EQ(Run({"cell", "partition", Status()["master"].dump(), "--dir", scratch_ + "/cell"}).code, 0);
  ASSERT_TRUE(WaitFor([&] { return Run({"put", "/ls/local/later", "1"}).code == 0; }));
  EXPECT_TRUE(WaitFor([&] { return Get("tree/")["children"].dump().find("later") != std::string::npos; }));
}

TEST_F(DashboardTest, AnswersOnlyReadsWithItsTokenAndALocalHost) {
  ASSERT_NO_FATAL_FAILURE(UpWithDashboard({"-n", "1", "--tls"}));
  EXPECT_TRUE(Shows("headline", "serves"));
  EXPECT_THAT(Fetch("GET " + root_), HasSubstr("Content-Type: text/html"));
  EXPECT_THAT(Fetch("GET /data"), HasSubstr("HTTP/1.1 403"));
  EXPECT_THAT(Fetch("GET " + root_ + "data", "example.org"), HasSubstr("HTTP/1.1 403"));
  EXPECT_THAT(Fetch("DELETE " + root_ + "tree/a"), HasSubstr("HTTP/1.1 405"));
  EXPECT_THAT(Run({"dashboard", "--port", port_}).err, HasSubstr("pass another --port"));
}

}  // namespace
}  // namespace bramah::cli
