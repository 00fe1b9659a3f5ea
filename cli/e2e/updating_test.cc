// A new cell of three serves every call while one of its initial members has never started, and takes that member in later.
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

class AbsentFounderTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    const std::string first = TakePort();
    const std::string second = TakePort();
    absent_ = TakePort();
    zookeeper_ = TakePort();
    flags_ = {"--members", "1=" + first + ",2=" + second + ",3=" + absent_, "--found-with=majority", "--election-min",
              kTestElectionMin};
    environment_["BRAMAH_ENDPOINTS"] = first + "," + second;
    std::vector<std::string> with_zookeeper = flags_;
    with_zookeeper.insert(with_zookeeper.end(), {"--zookeeper", zookeeper_});
    StartServer("demo", 1, with_zookeeper);
    StartServer("demo", 2, flags_);
    ASSERT_TRUE(WaitFor([&] { return Run({"put", "/ls/demo/f", "7"}).code == 0; }));
  }

  std::string absent_;
  std::string zookeeper_;
  std::vector<std::string> flags_;
};

TEST_F(AbsentFounderTest, EveryCallIsServed) {
  const std::vector<std::vector<std::string>> commands = {
      {"cat", "/ls/demo/f"},
      {"stat", "/ls/demo/f"},
      {"ls", "/ls/demo"},
      {"add", "/ls/demo/f", "5"},
      {"rm", "/ls/demo/f"},
      {"lock", "--lease", "3s", "/ls/demo/lock", "--", "true"},
      {"locks", "list", "/ls/demo"},
      {"sessions", "list"},
      {"cell", "new-secret"},
      {"znode", "ls", "/", "--zookeeper", zookeeper_},
      {"snapshot", "save", scratch_ + "/backup"},
      {"members", "list"},
      {"members", "transfer"},
      {"members", "remove", "3"},
  };
  for (const std::vector<std::string>& command : commands) {
    const Finished run = Run(command);
    EXPECT_EQ(run.code, 0) << testing::PrintToString(command) << ": " << run.err;
  }
}

TEST_F(AbsentFounderTest, TheMemberCatchesUpWhenItStarts) {
  StartServer("demo", 3, flags_);
  EXPECT_TRUE(WaitFor([&] { return Run({"--endpoints", absent_, "cat", "--read", "stale", "/ls/demo/f"}).out == "7"; }));
}

}  // namespace
}  // namespace bramah::cli
