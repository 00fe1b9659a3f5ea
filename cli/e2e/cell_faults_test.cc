// A cell that is broken and mended by hand, from another terminal than the one where `cell up` runs.
#include <signal.h>
#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "cli/local_cell/control_socket.h"
#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using nlohmann::json;

class CellFaultsTest : public CellTest {
 protected:
  json CellStatusNow() { return json::parse(Run({"cell", "status", "--json"}).out); }
  json ReplicaNow(int id) {
    const json status = CellStatusNow();
    for (const json& replica : status["replicas"]) {
      if (replica["id"] == id) return replica;
    }
    return {};
  }
  void Do(const std::string& verb, int id, const std::string& state) {
    const Finished run = Run({"cell", verb, std::to_string(id)});
    EXPECT_EQ(run.code, 0) << run.err;
    EXPECT_EQ(run.out, "replica " + std::to_string(id) + " is " + state + "\n");
    EXPECT_EQ(ReplicaNow(id)["state"], state);
  }
  void Refuses(const std::vector<std::string>& args, int code, const std::string& line) {
    const Finished refused = Run(args);
    EXPECT_EQ(refused.code, code) << refused.err;
    EXPECT_EQ(refused.err.find("bramah: " + line), 0u) << refused.err;
    EXPECT_EQ(refused.err.find('\n'), refused.err.size() - 1) << refused.err;
  }
};

TEST_F(CellFaultsTest, ReplicasArePausedKilledAndResumed) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  const json status = CellStatusNow();
  EXPECT_EQ(status["cell"], "demo");
  EXPECT_EQ(status["master"], Status()["master"]);
  EXPECT_EQ(ReplicaNow(2)["pid"], ProcessOf(2));
  Do("pause", 2, "paused");
  Do("pause", 2, "paused");  // as after an interruption
  Do("resume", 2, "running");
  Do("kill", 2, "down");
  Do("kill", 2, "down");
  EXPECT_EQ(ReplicaNow(2)["pid"], 0);
  Refuses({"cell", "pause", "2"}, 75, "not_running: replica 2 is down; start it first: 'bramah cell resume 2'");
  Do("resume", 2, "running");
  Refuses({"cell", "resume", "2"}, 75, "running: replica 2 is already running; ");
  Refuses({"cell", "kill", "7"}, 75, "not_found: this cell has no replica 7; see 'bramah cell status'");
  Refuses({"cell", "partition", "1,7"}, 75, "not_found: this cell has no replica 7; ");
  Refuses({"cell", "partition", "1,2,3"}, 64, "usage: this partition would isolate no replica; ");
}

TEST_F(CellFaultsTest, TheMasterIsFoundByThatWord) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  Refuses({"cell", "kill", "leader"}, 64, "usage: REPLICA: 'leader' is ");
  EXPECT_EQ(Run({"cell", "kill", "master"}).out, "replica 1 is down\n");
  Refuses({"cell", "pause", "master"}, 69, "no_master: the cell has no master now; ");
}

TEST_F(CellFaultsTest, WhoIsKilledStaysDownWhileOthersAreRestarted) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--restart"}));
  Do("kill", 1, "down");
  const int before = ReplicaNow(2)["pid"];
  ASSERT_EQ(kill(before, SIGKILL), 0);
  ASSERT_TRUE(WaitFor([&] { return ReplicaNow(2)["state"] == "running" && ReplicaNow(2)["pid"] != before; }));
  EXPECT_EQ(ReplicaNow(1)["state"], "down");
  for (const int id : {2, 3}) Do("kill", id, "down");
  for (const int id : {1, 2, 3}) Do("resume", id, "running");
  EXPECT_EQ(Run({"put", "/ls/demo/a", "1"}).code, 0) << "a cell without any replica can be mended";
}

TEST_F(CellFaultsTest, AMasterThatIsCutOffIsReplacedAndClientsReachEverybody) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  ASSERT_EQ(Run({"put", "/ls/demo/a", "before"}).code, 0);
  const int old_master = CellStatusNow()["master"];
  const Finished split = Run({"cell", "partition", std::to_string(old_master)});
  EXPECT_EQ(split.out.find("cut off from each other: "), 0u) << split.err;
  EXPECT_EQ(ReplicaNow(old_master)["cut_off_from"].size(), 2u);
  ASSERT_TRUE(WaitFor([&] { return CellStatusNow()["master"] != old_master && CellStatusNow()["master"] != 0; }));
  ASSERT_EQ(Run({"put", "/ls/demo/a", "after"}).code, 0);
  // It is started again, so all of its connections are new, and learns nothing; yet it answers.
  Do("kill", old_master, "down");
  Do("resume", old_master, "running");
  environment_["BRAMAH_ENDPOINTS"] = ReplicaNow(old_master)["endpoint"];
  ASSERT_TRUE(WaitFor([&] { return ProcessOf(static_cast<uint32_t>(old_master)) != 0; }));
  const auto applied = [&] {
    const json status = json::parse(Run({"status", "-o", "json"}).out);
    return status["replicas"][0]["applied_index"].get<uint64_t>();
  };
  EXPECT_EQ(applied(), 0u);
  EXPECT_EQ(Run({"cat", "/ls/demo/a"}).out, "after") << "it says where the others are";
  EXPECT_EQ(Run({"cell", "heal"}).out, "all replicas can reach each other\n");
  EXPECT_TRUE(WaitFor([&] { return applied() > 0; }));
}

TEST_F(CellFaultsTest, DownReturnsWhenTheDirectoryIsFree) {
  const std::string directory = scratch_ + "/cell";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", directory}));
  ASSERT_EQ(Run({"put", "/ls/demo/a", "kept"}).code, 0);
  Do("pause", 1, "paused");
  EXPECT_EQ(Run({"cell", "down"}).out, "cell demo is down\n");
  EXPECT_FALSE(std::filesystem::exists(directory + "/control"));
  const Finished ended = cell_->Wait();
  EXPECT_EQ(ended.code, 0);
  EXPECT_EQ(CountLines(ended.err, "replica 1 (process"), 0u) << "it ended in order: " << ended.err;
  Refuses({"cell", "down"}, 69, "no_cell: no cell is running in " + environment_["BRAMAH_CELL_DIR"]);
  ASSERT_NO_FATAL_FAILURE(Up({"--dir", directory}));
  EXPECT_EQ(Run({"cat", "/ls/demo/a"}).out, "kept");
}

// A socket's address has 107 bytes, and a killed process leaves its socket behind.
TEST_F(CellFaultsTest, NeitherALongPathNorAnOldSocketIsInTheWay) {
  const std::string directory = scratch_ + "/" + std::string(200, 'd');
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--dir", directory}));
  struct stat socket {};
  ASSERT_EQ(stat((directory + "/control").c_str(), &socket), 0);
  EXPECT_EQ(socket.st_mode, static_cast<mode_t>(S_IFSOCK | S_IRUSR | S_IWUSR));
  cell_->process().Signal(SIGKILL);
  cell_->Wait();
  ASSERT_TRUE(std::filesystem::exists(directory + "/control"));
  Refuses({"cell", "status"}, 69, "no_cell: ");
  ASSERT_NO_FATAL_FAILURE(Up({"--dir", directory}));
  EXPECT_EQ(ReplicaNow(1)["state"], "running");
}

TEST_F(CellFaultsTest, WhatIsNoOrderIsRefusedAndChangesNothing) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const std::vector<json> orders = {json(), "status", json::array({1}), {{"do", 1}}, {{"do", "dance"}}};
  for (const json& order : orders) {
    json answer;
    ControlClient client(environment_["BRAMAH_CELL_DIR"], net_real::Now() + 60 * kSecond);
    const auto failure = client.Ask(nlohmann::ordered_json(order), &answer);
    ASSERT_TRUE(failure.has_value()) << order;
    EXPECT_EQ(failure->code, "unsupported") << order;
  }
  EXPECT_EQ(ReplicaNow(1)["state"], "running");
}

TEST_F(CellFaultsTest, AStoppedCellUpIsNotWaitedForForEver) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  cell_->process().Signal(SIGSTOP);
  ASSERT_TRUE(WaitFor([&] { return cell_->process().IsStopped(); }));
  Refuses({"cell", "status", "--timeout", "200ms"}, 69, "unavailable: the 'bramah cell up' of ");
  cell_->process().Signal(SIGCONT);
  EXPECT_EQ(ReplicaNow(1)["state"], "running");
}

}  // namespace
}  // namespace bramah::cli
