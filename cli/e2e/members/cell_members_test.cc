// Replicas that come to a cell of `cell up`, and leave it, as the cell and its directory remember them.
#include <signal.h>

#include <filesystem>
#include <string>

#include "cli/local_cell/control_socket.h"
#include "cli/testing/test_cell.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

class CellMembersTest : public CellTest {
 protected:
  // "2 running, 4 down"
  std::string States() {
    std::string states;
    const json cell = json::parse(Run({"cell", "status", "-o", "json"}).out);
    for (const json& replica : cell["replicas"]) {
      states += (states.empty() ? "" : ", ") + replica["id"].dump() + " " + replica["state"].get<std::string>();
    }
    return states;
  }
  std::string Voters() {
    std::string voters;
    const json cell = json::parse(Run({"members", "list", "-o", "json"}).out);
    for (const json& member : cell["members"]) {
      if (member["seat"] == "voter") voters += (voters.empty() ? "" : ",") + member["id"].dump();
    }
    return voters;
  }
};

TEST_F(CellMembersTest, AMembershipChangeIsLoggedOnlyWhenThereIsOne) {
  const auto reports_change = testing::ContainsRegex("members(hip)? (are |is )?chang");
  const std::string directory = scratch_ + "/cell";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", directory}));
  ASSERT_EQ(Run({"put", "/ls/demo/a", "1"}).code, 0);
  ASSERT_EQ(Run({"cell", "down"}).code, 0);
  EXPECT_THAT(cell_->Wait().err, testing::Not(reports_change));

  ASSERT_NO_FATAL_FAILURE(Up({"--dir", directory}));
  ASSERT_EQ(Run({"cell", "add"}).code, 0);
  ASSERT_EQ(Run({"cell", "down"}).code, 0);
  EXPECT_THAT(cell_->Wait().err, reports_change);
}

TEST_F(CellMembersTest, ARestartStartsThePresentMembersAtTheirOwnEndpoints) {
  const std::string directory = scratch_ + "/cell";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", directory}));
  ASSERT_EQ(Run({"put", "/ls/demo/a", "gold"}).code, 0);
  const Finished added = Run({"cell", "add"});
  EXPECT_EQ(added.out.find("replica 4 votes\n"), 0u) << added.err;
  const Finished removed = Run({"cell", "remove", "1"});
  EXPECT_EQ(removed.out.find("replica 1 has left\n"), 0u) << removed.err;
  const std::string endpoints = LineAfter(removed.out, "export BRAMAH_ENDPOINTS=");
  EXPECT_FALSE(fs::exists(directory + "/r1"));
  ASSERT_EQ(Run({"cell", "down"}).code, 0);

  ASSERT_NO_FATAL_FAILURE(Up({"--dir", directory}));
  EXPECT_EQ(environment_["BRAMAH_ENDPOINTS"], endpoints);
  EXPECT_EQ(States(), "2 running, 3 running, 4 running");
  EXPECT_EQ(Voters(), "2,3,4");
  EXPECT_EQ(Run({"cat", "/ls/demo/a"}).out, "gold");
  ASSERT_EQ(Run({"cell", "down"}).code, 0);

  fs::rename(directory + "/r4", scratch_ + "/r4");
  ASSERT_NO_FATAL_FAILURE(Up({"--dir", directory}));
  EXPECT_EQ(CountLines(cell_->err(), "bramah: lost_replica: replica 4 stays down"), 1u) << cell_->err();
  EXPECT_EQ(States(), "2 running, 3 running, 4 lost");
  EXPECT_EQ(Run({"cell", "resume", "4"}).code, 73);
  EXPECT_EQ(Run({"cell", "remove", "4"}).code, 0);
  EXPECT_EQ(Run({"cell", "add"}).out.find("replica 5 votes\n"), 0u) << "no number is used twice";
}

TEST_F(CellMembersTest, AnInterruptedAddIsContinuedAndAnInterruptedRemoveToo) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  // What they have done when they are interrupted.
  const auto is_waiting = [&] {
    json cell;
    ControlClient client(environment_["BRAMAH_CELL_DIR"], net_real::Now() + 60 * kSecond);
    return !client.Ask({{"do", "add"}, {"replica", 4}}, &cell).has_value() && cell["replicas"].size() == 4;
  };
  ASSERT_TRUE(WaitFor(is_waiting));
  EXPECT_EQ(Voters(), "1,2,3");
  EXPECT_EQ(Run({"cell", "add"}).out.find("replica 4 votes\n"), 0u);
  ASSERT_EQ(Run({"members", "remove", "2"}).code, 0);
  EXPECT_EQ(Run({"cell", "remove", "2"}).out.find("replica 2 has left\n"), 0u);
  EXPECT_EQ(States(), "1 running, 3 running, 4 running");
}

TEST_F(CellMembersTest, ANewReplicaIsOnTheSideOfTheMaster) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  ASSERT_EQ(Run({"cell", "partition", "1,2", "3"}).code, 0);
  ASSERT_TRUE(WaitFor([&] {
    const int master = json::parse(Run({"cell", "status", "--json"}).out)["master"];
    return master == 1 || master == 2;
  }));
  EXPECT_EQ(Run({"cell", "add"}).out.find("replica 4 votes\n"), 0u);
}

TEST_F(CellMembersTest, TheLastReplicaStaysAndNumbersThatNobodyHasAreRefused) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const Finished last = Run({"cell", "remove", "1"});
  EXPECT_EQ(last.code, 75);
  EXPECT_EQ(last.err, "bramah: last_replica: replica 1 is the only one left; stop the cell with 'bramah cell down'\n");
  const Finished unknown = Run({"cell", "remove", "2"});
  EXPECT_EQ(unknown.code, 75);
  EXPECT_EQ(unknown.err, "bramah: not_found: this cell has no replica 2; see 'bramah cell status'\n");
  EXPECT_EQ(States(), "1 running");
}

}  // namespace
}  // namespace bramah::cli
