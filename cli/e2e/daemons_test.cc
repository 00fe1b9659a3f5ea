// What `server`, `proxy`, `dns`, `mirror` and `members watch` have in common as services.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "asio/local/datagram_protocol.hpp"
#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net_real/testing/http_exchange.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class DaemonsTest : public ServersTest {
 protected:
  struct Running {
    std::string verb;
    std::string metric;  // one of its own
    std::unique_ptr<Background> process;
  };

  // From a configuration file, and until it has notified the service manager.
  void StartDaemon(const std::string& verb, const std::string& config, const std::string& metric) {
    const std::string name = "bramah-test-" + std::to_string(getpid()) + metric;
    asio::local::datagram_protocol::socket manager(io_, std::string(1, '\0') + name);
    std::ofstream(scratch_ + "/" + metric) << "metrics = 127.0.0.1:0\nlog-format = json\n" << config;
    std::vector<std::string> args = absl::StrSplit(verb, ' ');
    args.insert(args.end(), {"--config", scratch_ + "/" + metric});
    daemons_.push_back({verb, metric, StartBramah(args, {{"NOTIFY_SOCKET", "@" + name}})});
    ASSERT_TRUE(WaitFor([&] { return manager.available() > 0; })) << verb << ": " << daemons_.back().process->err();
    std::array<char, 100> told{};
    EXPECT_EQ(std::string(told.data(), manager.receive(asio::buffer(told))), "READY=1") << verb;
  }

  // The cell has two replicas, so it needs the one that is not under test.
  void StartAll() {
    const std::string first = TakePort();
    const std::string second = TakePort();
    const std::string members = "1=" + first + ",2=" + second;
    StartServer("duo", 2, {"--members", members, "--lease", "6s"});
    StartDaemon(
        "server",
        "cell = duo\nid = 1\nlease = 6s\ndir = " + scratch_ + "/1\nmembers = " + members + "\nelection-min = " + kTestElectionMin,
        "bramah_is_spare");
    environment_ = {{"BRAMAH_ENDPOINTS", first + "," + second}};
    ASSERT_EQ(Run({"put", "--timeout", "60s", "--parents", "/ls/local/dns/web", "@ A 192.0.2.1"}).code, 0);
    std::ofstream(scratch_ + "/spares") << "# none yet\n";
    const std::string cell = "timeout = 5s\nendpoints = " + environment_["BRAMAH_ENDPOINTS"] + "\n";
    StartDaemon("proxy", cell + "listen = 127.0.0.1:0", "bramah_proxy_clients");
    StartDaemon("mirror", cell + "source = /ls/local/dns\ntarget = /ls/local/copy", "bramah_mirror_standby");
    StartDaemon("members watch", cell + "dead-for = 10s\nspares = " + scratch_ + "/spares", "bramah_watch_spares");
    if (HasDns()) StartDaemon("dns", cell + "zone = a.test\nfrom = /ls/local/dns\nlisten = 127.0.0.1:0", "bramah_dns_answering");
  }

  static bool Logs(const Running& daemon, const std::string& text) {
    return WaitFor([&] { return daemon.process->err().find(text) != std::string::npos; });
  }
  static std::string AddressOf(const Running& daemon) {
    const std::string address = WordAfter(daemon.process->err(), "on http://");
    return address.substr(0, address.find('"'));
  }
  static std::string Get(const Running& daemon, const std::string& path) { return net_real::HttpGet(AddressOf(daemon), path); }
  static int64_t PeakKibibytes(const Running& daemon) {
    std::ifstream status("/proc/" + std::to_string(daemon.process->process().pid()) + "/status");
    std::string word;
    while (status >> word && word != "VmHWM:") continue;
    status >> word;
    return std::stoll(word);
  }
  static std::string ProcOf(const Running& daemon) { return "/proc/" + std::to_string(daemon.process->process().pid()); }
  static bool HasText(const std::filesystem::path& path, const std::string& text) {
    std::ifstream file(path);
    std::string all;
    std::getline(file, all, '\0');
    return all.find(text) != std::string::npos;
  }
  // Whether jemalloc's thread runs, which returns the memory of an idle process.
  static bool Purges(const Running& daemon) {
    const std::filesystem::directory_iterator threads(ProcOf(daemon) + "/task");
    return std::any_of(begin(threads), end(threads), [](const auto& thread) { return HasText(thread.path() / "comm", "jemalloc"); });
  }
  void AwaitReadiness(const std::string& code, const std::string& text) const {
    for (const Running& daemon : daemons_) {
      ASSERT_TRUE(Logs(daemon, "on http://")) << daemon.verb;
      std::string response;
      EXPECT_TRUE(WaitFor([&] { return (response = Get(daemon, "/readyz")).starts_with("HTTP/1.1 " + code); })) << daemon.verb;
      EXPECT_THAT(response.substr(response.find("\r\n\r\n") + 1), testing::ContainsRegex(text)) << daemon.verb;
      EXPECT_THAT(Get(daemon, "/livez"), HasSubstr("HTTP/1.1 200")) << daemon.verb;
    }
  }

  std::vector<Running> daemons_;
};

TEST_F(DaemonsTest, EachIsConfiguredMonitoredAndSignalledAlike) {
  ASSERT_NO_FATAL_FAILURE(StartAll());
  AwaitReadiness("200", "ok");
  for (const Running& daemon : daemons_) {
    EXPECT_THAT(Get(daemon, "/metrics"), HasSubstr("\n" + daemon.metric + "{"));
    EXPECT_FALSE(HasText(ProcOf(daemon) + "/smaps", " hg ")) << daemon.verb << " asks for huge pages";
    EXPECT_FALSE(HasText(ProcOf(daemon) + "/status", "THP_enabled:\t1")) << daemon.verb;
    EXPECT_EQ(Purges(daemon), Purges(daemons_.front())) << daemon.verb;
    daemon.process->process().Signal(SIGHUP);
    EXPECT_TRUE(Logs(daemon, "SIGHUP")) << daemon.verb;
  }
  servers_[0]->process().Signal(SIGSTOP);
  AwaitReadiness("503", "master|cell");
  servers_[0]->process().Signal(SIGCONT);
  AwaitReadiness("200", "ok");
  for (auto daemon = daemons_.rbegin(); daemon != daemons_.rend(); ++daemon) {
    daemon->process->process().Signal(SIGTERM);
    const Finished ended = daemon->process->Wait();
    EXPECT_EQ(ended.code, 0) << daemon->verb;
    const std::vector<std::string> lines = absl::StrSplit(ended.err, '\n', absl::SkipEmpty());
    for (const std::string& line : lines) EXPECT_TRUE(nlohmann::json::accept(line)) << daemon->verb << ": " << line;
  }
}

TEST_F(DaemonsTest, ADnsServerReadsWhatARolledBackCellHolds) {
  if (!HasDns()) GTEST_SKIP() << "built without ldns";
  const std::string endpoint = TakePort();
  const auto restart_from = [&](const std::string& directory) {
    if (!servers_.empty()) {
      servers_.back()->process().Signal(SIGTERM);
      servers_.back()->Wait();
      if (directory == "new") std::filesystem::copy(scratch_ + "/old", scratch_ + "/new");
    }
    StartOne({"--dir", scratch_ + "/" + directory, "--founding-wait", "0s"}, "solo", endpoint);
  };
  ASSERT_NO_FATAL_FAILURE(restart_from("old"));
  ASSERT_EQ(Run({"put", "--parents", "/ls/local/dns/web", "@ A 192.0.2"}).code, 0);
  ASSERT_NO_FATAL_FAILURE(restart_from("new"));
  ASSERT_EQ(Run({"put", "/ls/local/dns/web", "@ A 192.0.2.1"}).code, 0);
  const auto dns = StartBramah({"dns", "--zone", "a.test", "--from", "/ls/local/dns", "--listen", "127.0.0.1:0"}, environment_);
  ASSERT_TRUE(WaitFor([&] { return dns->out().find("serving") != std::string::npos; })) << dns->err();
  ASSERT_NO_FATAL_FAILURE(restart_from("old"));
  EXPECT_TRUE(WaitFor([&] { return dns->err().find("/ls/local/dns/web:1: ") != std::string::npos; })) << dns->err();
}

TEST_F(DaemonsTest, APrintedConfigurationHasOnlyTheCellThatIsInForce) {
  const std::string file = scratch_ + "/printed";
  const Environment environment = {{"BRAMAH_CELLS", "cells"},
                                   {"BRAMAH_LOCAL", "east"},
                                   {"BRAMAH_ENDPOINTS", "127.0.0.1:1"},
                                   {"BRAMAH_PROXIES", "127.0.0.1:2"}};
  for (const auto& [option, kept, omitted] : {std::tuple{"--endpoints=127.0.0.1:3", "\nendpoints = \"127.0.0.1:3", "\n#proxies"},
                                              std::tuple{"--local=west", "\nlocal = \"west", "\n#endpoints"},
                                              std::tuple{"--timeout=1s", "\nlocal = \"east", "\n#endpoints"}}) {
    const std::string printed = Bramah({"proxy", option, "--print-config"}, environment).out;
    EXPECT_THAT(printed, testing::AllOf(HasSubstr(kept), HasSubstr(omitted)));
    std::ofstream(file) << printed;
    EXPECT_EQ(Bramah({"proxy", "--config", file, "--print-config"}).err, "") << option;
  }
}

TEST_F(DaemonsTest, AKeyOfTheCommandLineAloneIsRefusedInTheLogFormat) {
  std::ofstream(scratch_ + "/mirror.conf") << "log-format = json\nadopt = true\n";
  const Finished refused = Bramah({"mirror", "--config", scratch_ + "/mirror.conf"});
  EXPECT_EQ(refused.code, 78);
  EXPECT_TRUE(nlohmann::json::accept(refused.err)) << refused.err;
  EXPECT_THAT(refused.err, HasSubstr("pass --adopt on the command line"));
}

TEST_F(DaemonsTest, NoneKeepsAnUploadThatItRefuses) {
  ASSERT_NO_FATAL_FAILURE(StartAll());
  AwaitReadiness("200", "ok");
  constexpr size_t kBytes = 200 << 20;
  std::string upload = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + std::to_string(kBytes) + "\r\n\r\n";
  upload.append(kBytes, 'x');
  for (const Running& daemon : daemons_) {
    const int64_t before = PeakKibibytes(daemon);
    net_real::Exchange(AddressOf(daemon), upload);
    EXPECT_LT(PeakKibibytes(daemon) - before, 50 << 10) << daemon.verb;
  }
}

}  // namespace
}  // namespace bramah::cli
