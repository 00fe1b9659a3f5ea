// `bramah server --metrics`: real replicas, asked over HTTP.
#include <signal.h>

#include <algorithm>
#include <string>
#include <vector>

#include "asio/ip/tcp.hpp"
#include "cli/testing/test_binary.h"
#include "cli/testing/test_cell.h"
#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"
#include "net_real/testing/http_exchange.h"

namespace bramah::cli {
namespace {

using net_real::HttpGet;

class MonitoredServerTest : public ServersTest {
 protected:
  static std::string HttpOf(const Background& server) { return WordAfter(server.err(), "health and metrics on http://"); }
  static bool IsReady(const Background& server) { return HttpGet(HttpOf(server), "/readyz").starts_with("HTTP/1.1 200 "); }
  // Of the only replica.
  double Metric(const std::string& name) const {
    const std::string value = WordAfter(HttpGet(HttpOf(*servers_[0]), "/metrics"), "\n" + name + " ");
    return value.empty() ? -1 : std::stod(value);
  }
};

TEST_F(MonitoredServerTest, MeasuresWhatItDoes) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--metrics", "127.0.0.1:0"}));
  ASSERT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  EXPECT_NE(Run({"cat", "/ls/solo/missing"}).code, 0);
  const std::string own = "{cell=\"solo\",replica=\"1\"";
  EXPECT_TRUE(IsReady(*servers_[0]));
  EXPECT_EQ(Metric("bramah_is_master" + own + "}"), 1);
  const std::string version = LineAfter(Run({"--version"}).out, "bramah ");
  EXPECT_EQ(Metric("bramah_build_info" + own + ",version=\"" + version + "\"}"), 1);
  EXPECT_NE(servers_[0]->err().find(", version " + version + "\n"), std::string::npos) << servers_[0]->err();
  EXPECT_EQ(Metric("bramah_nodes" + own + "}"), 1);
  EXPECT_EQ(Metric("bramah_locks_held" + own + "}"), 0);
  EXPECT_GT(Metric("bramah_commit_index" + own + "}"), 0);
  EXPECT_GT(Metric("bramah_log_fsync_duration_seconds_count" + own + "}"), 0);
  EXPECT_GT(Metric("bramah_log_bytes" + own + "}"), 0);
  EXPECT_GT(Metric("bramah_answers_total" + own + ",code=\"not_found\"}"), 0);
  EXPECT_GT(Metric("process_resident_memory_bytes"), 0);
}

TEST_F(MonitoredServerTest, IsUnreadyWhileMostOfItsMembersAnswerAsAnotherCell) {
  const std::vector<std::string> at = {TakePort(), TakePort(), TakePort()};
  const std::string others = "2=" + at[1] + ",3=" + at[2];
  Background& alone = StartServer("demo", 1, {"--members", "1=" + at[0]});
  ASSERT_EQ(Run({"put", "/ls/demo/f", "1", "--endpoints", at[0], "--timeout=60s"}).code, 0);
  alone.process().Signal(SIGKILL);
  alone.Wait();
  const Background& listed = StartServer("demo", 1, {"--members", "1=" + at[0] + "," + others, "--metrics", "127.0.0.1:0"});
  ASSERT_TRUE(WaitFor([&] { return !HttpOf(listed).empty() && IsReady(listed); }));
  StartServer("demo", 2, {"--members", others});
  Background& third = StartServer("demo", 3, {"--members", others});
  EXPECT_TRUE(WaitFor([&] { return HttpGet(HttpOf(listed), "/readyz").find("belong to another cell") != std::string::npos; }));
  third.process().Signal(SIGKILL);
  EXPECT_TRUE(WaitFor([&] { return IsReady(listed); }));
}

TEST_F(MonitoredServerTest, IsReadyWhileAMajorityRuns) {
  ASSERT_NO_FATAL_FAILURE(StartThree({"--metrics", "127.0.0.1:0"}));
  for (const auto& server : servers_) EXPECT_TRUE(WaitFor([&] { return IsReady(*server); }));
  // Waits until a master other than replica `former` serves, and returns its id; 0 if none does.
  const auto master_after = [this](size_t former) {
    nlohmann::json status;
    const bool found = WaitFor([&] {
      status = Status();
      return status["phase"] == "serving" && status["master"] != former;
    });
    return found ? status["master"].get<size_t>() : 0;
  };
  const size_t first = master_after(0);
  ASSERT_NE(first, 0u);
  servers_[first - 1]->process().Signal(SIGKILL);
  const size_t second = master_after(first);
  ASSERT_NE(second, 0u);
  const size_t third = 1 + 2 + 3 - first - second;
  for (const size_t id : {second, third}) EXPECT_TRUE(WaitFor([&] { return IsReady(*servers_[id - 1]); }));
  servers_[second - 1]->process().Signal(SIGKILL);
  const Background& last = *servers_[third - 1];
  EXPECT_TRUE(WaitFor([&] { return !IsReady(last); }));
  EXPECT_NE(HttpGet(HttpOf(last), "/readyz").find("knows no master"), std::string::npos);
  EXPECT_TRUE(HttpGet(HttpOf(last), "/livez").starts_with("HTTP/1.1 200 "));
}

TEST_F(MonitoredServerTest, ANewMasterTellsForHowLongThereWasNone) {
  ASSERT_NO_FATAL_FAILURE(StartThree({"--metrics", "127.0.0.1:0"}));
  const size_t former = Status()["master"].get<size_t>() - 1;
  servers_[former]->process().Signal(SIGKILL);
  const auto tells = [&](size_t server) {
    const std::string name = "\nbramah_failover_duration_seconds_count{cell=\"trio\",replica=\"" + std::to_string(server + 1) + "\"} ";
    const std::string count = server == former ? "" : WordAfter(HttpGet(HttpOf(*servers_[server]), "/metrics"), name);
    return !count.empty() && count != "0";
  };
  EXPECT_TRUE(WaitFor([&] { return tells(0) || tells(1) || tells(2); }));
}

TEST_F(MonitoredServerTest, ServesItsClientsWhateverStrangersSend) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--metrics", "127.0.0.1:0"}));
  const std::string http = HttpOf(*servers_[0]);
  std::vector<asio::ip::tcp::socket> idle;
  for (int i = 0; i < 100; ++i) idle.push_back(net_real::ConnectTo(io_, http));
  EXPECT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  net_real::Exchange(http, "GET /" + std::string(1 << 20, 'a') + " HTTP/1.1\r\n\r\n");
  EXPECT_EQ(Run({"cat", "/ls/solo/a"}).out, "1");
  EXPECT_TRUE(IsReady(*servers_[0]));
}

TEST_F(MonitoredServerTest, AnAddressThatWillNotDoEndsItWithOneLine) {
  asio::ip::tcp::acceptor other(io_, {asio::ip::address_v4::loopback(), 0});
  const std::string taken = "127.0.0.1:" + std::to_string(other.local_endpoint().port());
  for (const std::string& address : {taken, std::string("nonsense"), std::string("0.0.0.0:0")}) {
    const Finished run = Bramah({"server", "--cell", "c", "--id", "1", "--dir", scratch_ + "/1", "--members", "1=127.0.0.1:0",
                                 "--metrics", address});
    EXPECT_EQ(run.code, 78) << address;
    EXPECT_NE(run.err.find(address), std::string::npos) << run.err;
    EXPECT_EQ(std::count(run.err.begin(), run.err.end(), '\n'), 1) << run.err;
  }
}

TEST_F(MonitoredServerTest, AFollowerLeadsStatusToTheWholeCellAndIsNotReadyOnceRemoved) {
  ASSERT_NO_FATAL_FAILURE(StartThree({"--metrics", "127.0.0.1:0"}));
  const nlohmann::json all = Status();
  const size_t follower = all["master"] == 3 ? 2 : 3;
  const std::string endpoint = all["replicas"][follower - 1]["endpoint"];
  const Finished through_one = Run({"status", "-o", "json", "--endpoints", endpoint});
  EXPECT_EQ(through_one.code, 0) << through_one.err;
  EXPECT_EQ(nlohmann::json::parse(through_one.out)["replicas"].size(), 3u);
  ASSERT_EQ(Run({"members", "remove", std::to_string(follower)}).code, 0);
  const std::string http = HttpOf(*servers_[follower - 1]);
  EXPECT_TRUE(WaitFor([&] { return HttpGet(http, "/readyz").find("was removed") != std::string::npos; }))
      << HttpGet(http, "/readyz");
  EXPECT_NE(Run({"status"}).out.find("replica " + std::to_string(follower) + " was removed"), std::string::npos);
}

}  // namespace
}  // namespace bramah::cli
