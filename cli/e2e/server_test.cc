// `bramah server` and its flags: real replicas on ports that the kernel chose.
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "asio/local/datagram_protocol.hpp"
#include "cli/testing/test_binary.h"
#include "cli/testing/test_servers.h"
#include "core/base/time.h"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using asio::ip::tcp;
using nlohmann::json;

class ServerFlagsTest : public ServersTest {};

TEST_F(ServerFlagsTest, ListensWhereListenSaysAndNotAtItsEndpoint) {
  tcp::acceptor other(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));  // at the member's endpoint listens somebody else
  const std::string member = "127.0.0.1:" + std::to_string(other.local_endpoint().port());
  ASSERT_NO_FATAL_FAILURE(StartOne({"--listen", "127.0.0.1:0"}, "solo", member));
  EXPECT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/solo/a"}).out, "1");
}

TEST_F(ServerFlagsTest, TellsTheServiceManagerWhenItsPortIsServed) {
  const std::string name = "bramah-test-" + std::to_string(getpid());
  asio::local::datagram_protocol::socket manager(io_, std::string(1, '\0') + name);
  manager.non_blocking(true);
  const std::string member = TakePort();
  const auto server = StartBramah({"server", "--cell", "solo", "--id", "1", "--dir", scratch_ + "/1", "--members", "1=" + member},
                                  {{"NOTIFY_SOCKET", "@" + name}});
  std::array<char, 100> told;
  size_t length = 0;
  ASSERT_TRUE(WaitFor([&] {
    std::error_code nothing_yet;
    length = manager.receive(asio::buffer(told), 0, nothing_yet);
    return !nothing_yet;
  })) << server->err();
  EXPECT_EQ(std::string(told.data(), length), "READY=1");
  std::error_code refused;
  tcp::socket(io_).connect(ports_.back().local_endpoint(), refused);
  EXPECT_FALSE(refused) << refused.message();
}

TEST_F(ServerFlagsTest, SessionsLiveAsLongAsLeaseSays) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--lease", "2s", "--keepalive-margin", "500ms"}));
  EXPECT_EQ(Status()["lease_max_ns"], 2 * kSecond);
  const auto holder =
      StartBramah({"lock", "/ls/solo/job", "--lock-delay", "1ms", "--", "sh", "-c", "echo held; exec sleep 600"}, environment_);
  ASSERT_TRUE(WaitFor([&] { return holder->out() == "held\n"; }));
  holder->process().Signal(SIGKILL);
  EXPECT_EQ(Run({"lock", "/ls/solo/job", "--timeout", "60s", "--", "true"}).code, 0);
  const std::string log = servers_[0]->err();
  EXPECT_NE(log.find("is closing: its lease expired without a KeepAlive from its client"), std::string::npos) << log;
}

// [D-25]
TEST_F(ServerFlagsTest, LeasesGrowWhenThereAreMoreKeepAlivesThanTheRateAllows) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--lease", "2s", "--keepalive-margin", "500ms", "--keepalive-rate", "1"}));
  std::vector<std::unique_ptr<Background>> sessions;
  for (int i = 0; i < 8; ++i) sessions.push_back(StartBramah({"session"}, environment_));
  EXPECT_TRUE(WaitFor([&] { return Status()["lease_max_ns"] > 2 * kSecond; }));
}

TEST_F(ServerFlagsTest, AnElectionComesNoSoonerThanElectionMinSays) {
  ASSERT_NO_FATAL_FAILURE(StartThree({"--election-min", "3s", "--heartbeat", "100ms"}));
  const json before = Status();
  for (const json& replica : before["replicas"]) {
    if (replica["id"] != before["master"]) continue;
    ASSERT_EQ(kill(replica["pid"], SIGKILL), 0);
  }
  const Time killed = net_real::Now();
  ASSERT_TRUE(WaitFor([&] {
    const json now = Status();
    return now["phase"] == "serving" && now["epoch"] > before["epoch"];
  }));
  EXPECT_GE(net_real::Now() - killed, 3 * kSecond - 200 * kMillisecond);  // it had been heard a heartbeat before
}

TEST_F(ServerFlagsTest, BothWaysOfReadingSeeWhatWasWritten) {
  for (const std::vector<std::string>& flags :
       {std::vector<std::string>{"--quorum-reads"}, {"--rho-ppm", "0"}, {"--rho-ppm", "50000"}}) {
    ASSERT_NO_FATAL_FAILURE(StartThree(flags));
    for (const char* value : {"1", "2"}) {
      ASSERT_EQ(Run({"put", "/ls/trio/a", value}).code, 0);
      EXPECT_EQ(Run({"cat", "/ls/trio/a"}).out, value);
    }
    servers_.clear();
    fs::remove_all(scratch_ + "/1");
    fs::remove_all(scratch_ + "/2");
    fs::remove_all(scratch_ + "/3");
  }
}

TEST_F(ServerFlagsTest, FlagsThatContradictEachOtherAreRefused) {
  const std::vector<std::string> base = {"server", "--cell",        "c",         "--id",         "1",
                                         "--dir",  scratch_ + "/1", "--members", "1=127.0.0.1:0"};
  const std::vector<std::vector<std::string>> cases = {{"--listen", "nowhere"},        {"--listen", "0.0.0.0:0"},
                                                       {"--heartbeat", "200ms"},       {"--lease", "1s"},
                                                       {"--keepalive-margin", "12s"},  {"--rho-ppm", "100001"},
                                                       {"--lease", "2h"}};
  for (const std::vector<std::string>& flags : cases) {
    std::vector<std::string> args = base;
    args.insert(args.end(), flags.begin(), flags.end());
    const Finished run = Bramah(args);
    EXPECT_EQ(run.code, 78) << flags[0] << " " << flags[1];
    EXPECT_EQ(run.err.substr(0, 27), "bramah: bad_configuration: ") << run.err;
    EXPECT_FALSE(fs::exists(scratch_ + "/1"));
  }
}

TEST_F(ServerFlagsTest, ANameWithPercentSignsIsWrittenAsItIs) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}, "a%v%%x"));
  const std::string log = servers_[0]->err();
  EXPECT_NE(log.find(" a%v%%x/1 replica 1 of cell a%v%%x on port "), std::string::npos) << log;
}

// What differs between them stands on the command line.
TEST_F(ServerFlagsTest, ThreeReplicasStartFromOneFile) {
  const std::string path = scratch_ + "/cell.conf";
  std::ofstream file(path);
  file << "cell = \"trio\"\r\nheartbeat = 20ms  # one machine\r\nlease = 2s\r\nkeepalive-margin = 500ms\r\nmembers = [\r\n";
  for (int id = 1; id <= 3; ++id) {
    const std::string endpoint = TakePort();
    file << "  \"" << id << "=" << endpoint << "\",\r\n";
    environment_["BRAMAH_ENDPOINTS"] += (id == 1 ? "" : ",") + endpoint;
  }
  file << "]" << std::flush;
  for (int id = 1; id <= 3; ++id) {
    const std::string number = std::to_string(id);
    servers_.push_back(StartBramah({"server", "--config", path, "--id", number, "--dir", scratch_ + "/" + number}));
  }
  ASSERT_TRUE(WaitFor([&] { return Run({"put", "/ls/trio/a", "1"}).code == 0; }));
  EXPECT_EQ(Status()["lease_max_ns"], 2 * kSecond);
}

TEST_F(ServerFlagsTest, EachLineOfAJsonLogIsAnObject) {
  const std::vector<std::string> flags = {"--members", "1=127.0.0.1:0", "--log-format", "json"};
  StartServer("a\"b", 1, flags);
  ASSERT_TRUE(WaitFor([&] { return servers_[0]->err().find("master: serving") != std::string::npos; }));
  EXPECT_EQ(json::parse(StartServer("a\"b", 1, flags).Wait().err)["error"]["code"], "directory_in_use");
  servers_[0]->process().Signal(SIGTERM);
  std::istringstream lines(servers_[0]->Wait().err);
  json events;
  for (std::string line; std::getline(lines, line);) {
    const json entry = json::parse(line);
    EXPECT_EQ(entry["cell"], "a\"b");
    EXPECT_EQ(entry["replica"], 1);
    EXPECT_TRUE(entry["time"].get<std::string>().ends_with('Z'));
    EXPECT_FALSE(entry["message"].empty());
    if (entry.contains("event")) events[entry["event"]["kind"].get<std::string>()] = entry;
  }
  // The term is not always 1: a vote that is slow to reach the disk costs one.
  EXPECT_EQ(events["BecameLeader"]["message"], "leader of term " + events["BecameLeader"]["event"]["term"].dump()) << events;
}

// A pipe whose reader has stopped reading.
TEST_F(ServerFlagsTest, ServesAndStopsThoughNobodyReadsItsLog) {
  const std::string fifo = scratch_ + "/log";
  ASSERT_EQ(mkfifo(fifo.c_str(), 0600), 0);
  const int reader = open(fifo.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  const int writer = open(fifo.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC);
  const std::string page(4096, '.');
  while (write(writer, page.data(), page.size()) > 0) continue;
  ASSERT_EQ(errno, EAGAIN);

  const std::string endpoint = TakePort();
  Background server({"/bin/sh", "-c", "log=$1; shift; exec \"$@\" 2> \"$log\"", "sh", fifo, BramahPath(), "server", "--cell",
                     "solo", "--id", "1", "--dir", scratch_ + "/1", "--members", "1=" + endpoint},
                    {});
  environment_ = {{"BRAMAH_ENDPOINTS", endpoint}};
  EXPECT_TRUE(WaitFor([&] { return Run({"status"}).code == 0; }));
  EXPECT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  server.process().Signal(SIGTERM);
  EXPECT_EQ(server.Wait().code, 0);
  close(reader);
  close(writer);
}

}  // namespace
}  // namespace bramah::cli
