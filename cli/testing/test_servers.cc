#include "cli/testing/test_servers.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace bramah::cli {

using asio::ip::tcp;

std::string WordAfter(const std::string& text, const std::string& start) {
  const size_t at = text.find(start);
  if (at == std::string::npos) return "";
  const size_t begin = at + start.size();
  const size_t end = text.find_first_of(" ,\n", begin);
  return end == std::string::npos ? "" : text.substr(begin, end - begin);
}

void ServersTest::SetUp() {
  std::string pattern = testing::TempDir() + "/server-XXXXXX";
  ASSERT_NE(mkdtemp(pattern.data()), nullptr);
  scratch_ = pattern;
}

void ServersTest::TearDown() {
  servers_.clear();
  std::filesystem::remove_all(scratch_);
}

Background& ServersTest::StartServer(const std::string& cell, int id, const std::vector<std::string>& flags) {
  const std::string number = std::to_string(id);
  std::vector<std::string> args = {"server", "--cell", cell, "--id", number};
  args.insert(args.end(), flags.begin(), flags.end());
  if (!std::ranges::contains(args, "--dir")) args.insert(args.end(), {"--dir", scratch_ + "/" + number});
  servers_.push_back(StartBramah(args));
  return *servers_.back();
}

void ServersTest::StartOne(const std::vector<std::string>& flags, const std::string& cell, const std::string& member) {
  std::vector<std::string> args = {"--members", "1=" + member};
  args.insert(args.end(), flags.begin(), flags.end());
  Background& server = StartServer(cell, 1, args);
  ASSERT_TRUE(WaitFor([&] { return !WordAfter(server.err(), " on port ").empty() || server.process().Poll(); }));
  ASSERT_TRUE(server.process().running()) << server.err();
  environment_["BRAMAH_ENDPOINTS"] = "127.0.0.1:" + WordAfter(server.err(), " on port ");
  ASSERT_TRUE(WaitFor([&] { return Run({"status"}).code == 0; }));
}

void ServersTest::StartThree(const std::vector<std::string>& flags) {
  std::string members;
  std::string endpoints;
  for (int id = 1; id <= 3; ++id) {
    const std::string endpoint = TakePort();
    members += (id == 1 ? "" : ",") + std::to_string(id) + "=" + endpoint;
    endpoints += (id == 1 ? "" : ",") + endpoint;
  }
  std::vector<std::string> args = {"--members", members};
  args.insert(args.end(), flags.begin(), flags.end());
  if (!std::ranges::contains(args, "--election-min")) {
    args.insert(args.end(), {"--election-min", kTestElectionMin});
  }
  for (int id = 1; id <= 3; ++id) StartServer("trio", id, args);
  environment_["BRAMAH_ENDPOINTS"] = endpoints;
  ASSERT_TRUE(WaitFor([&] { return Run({"status"}).code == 0; }));
}

std::string ServersTest::TakePort() {
  tcp::acceptor& port = ports_.emplace_back(io_, tcp::v4());
  port.set_option(tcp::acceptor::reuse_address(true));
  port.bind({asio::ip::address_v4::loopback(), 0});
  return "127.0.0.1:" + std::to_string(port.local_endpoint().port());
}

}  // namespace bramah::cli
