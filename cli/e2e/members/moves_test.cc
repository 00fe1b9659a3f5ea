// Replicas that are started at other addresses than their logs record, and the restores that move or copy a cell.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class MovesTest : public ServersTest {
 protected:
  // The directories of its replicas are named after it.
  struct Cell {
    std::string name;
    std::map<int, std::string> at = {};
    std::map<int, Background*> replicas = {};

    std::string Members() const { return absl::StrJoin(at, ",", absl::PairFormatter("=")); }
    std::string Endpoints() const {
      return absl::StrJoin(at, ",", [](std::string* list, const auto& member) { *list += member.second; });
    }
  };

  void SetUp() override {
    ServersTest::SetUp();
    for (const int id : {1, 2, 3}) {
      old_.at[id] = TakePort();
      new_.at[id] = TakePort();
    }
    for (const int id : {1, 2, 3}) Start(old_, id);
    Must(old_, {"put", "/ls/demo/f", "first"});
    for (const char* const id : {"3", "2", "1"}) Must(old_, {"members", "transfer", id});
  }

  std::string DirectoryOf(const Cell& cell, int id) const { return scratch_ + "/" + cell.name + std::to_string(id); }
  void Start(Cell& cell, int id, std::vector<std::string> flags = {}) {
    if (flags.empty()) flags = {"--members", cell.Members()};
    flags.insert(flags.end(), {"--dir", DirectoryOf(cell, id)});
    cell.replicas[id] = &StartServer("demo", id, flags);
  }
  static void Stop(Cell& cell, int id) {
    cell.replicas[id]->process().Signal(SIGKILL);
    cell.replicas[id]->Wait();
  }
  std::string Must(const Cell& cell, std::vector<std::string> args) {
    args.insert(args.end(), {"--timeout=60s", "--endpoints", cell.Endpoints()});
    const Finished finished = Run(args);
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  }
  // Waits until `status` says so, and returns all that it says.
  std::string StatusWith(const std::string& endpoints, const std::string& text) {
    std::string said;
    EXPECT_TRUE(WaitFor([&] {
      const Finished status = Run({"status", "--endpoints", endpoints});
      said = status.out + status.err;
      return said.contains(text);
    })) << said;
    return said;
  }
  // Stops the cell so that only replica 2 and the master, which stays down, have its last write.
  void StopWithLatestLogAt2() {
    Stop(old_, 3);
    Must(old_, {"put", "/ls/demo/f", "last"});
    for (const int id : {1, 2}) Stop(old_, id);
  }
  void CopyDirectory(int id) { std::filesystem::copy(DirectoryOf(old_, id), DirectoryOf(new_, id)); }
  Finished Save(const Cell& cell, int id) {
    return Bramah({"snapshot", "save", scratch_ + "/backup", "--dir", DirectoryOf(cell, id)});
  }
  Finished Restore(int id) {
    return Bramah({"snapshot", "restore", scratch_ + "/backup", "--at-once", "--members", new_.Members(), "--id",
                   std::to_string(id), "--dir", DirectoryOf(new_, id)});
  }
  void StartEmpty(int id) {
    if (new_.replicas.contains(id)) Stop(new_, id);
    std::filesystem::remove_all(DirectoryOf(new_, id));
    Start(new_, id, {"--members", new_.Members(), "--never-found"});
  }

  Cell old_{"old"};
  Cell new_{"new"};
};

TEST_F(MovesTest, AMovedCellWaitsAndIsRestoredFromTheLogThatStatusNames) {
  StopWithLatestLogAt2();
  for (const int id : {2, 3}) {
    CopyDirectory(id);
    Start(new_, id);
  }
  const std::string advice = StatusWith(new_.Endpoints(), "restore the cell from replica 2, which has the latest log:");
  EXPECT_THAT(advice, testing::Not(HasSubstr("bramah members")));
  Stop(new_, 2);
  ASSERT_EQ(Save(new_, 2).code, 0);
  std::filesystem::remove_all(DirectoryOf(new_, 2));
  const Finished restored = Restore(2);
  ASSERT_EQ(restored.code, 0) << restored.err;
  Start(new_, 2);
  for (const int id : {1, 3}) StartEmpty(id);
  EXPECT_EQ(Must(new_, {"cat", "/ls/demo/f"}), "last");
  Must(new_, {"members", "transfer", "3"});
  Stop(new_, 2);
  Must(new_, {"rm", "/ls/demo/f"});
}

TEST_F(MovesTest, TheOldListBringsDisplacedReplicasBack) {
  for (const int id : {1, 2, 3}) Stop(old_, id);
  for (const int id : {1, 2, 3}) Start(old_, id, {"--members", new_.Members()});
  StatusWith(new_.Endpoints(), "3 of 3 members are displaced");
  for (const int id : {1, 2, 3}) Stop(old_, id);
  for (const int id : {1, 2, 3}) Start(old_, id);
  EXPECT_EQ(Must(old_, {"cat", "/ls/demo/f"}), "first");
}

TEST_F(MovesTest, AnOlderStateReplacesNeitherABackupNorARunningLog) {
  StopWithLatestLogAt2();
  ASSERT_EQ(Save(old_, 2).code, 0);
  EXPECT_THAT(Save(old_, 3).err, HasSubstr("bramah: newer_backup: "));
  std::filesystem::remove(scratch_ + "/backup");
  ASSERT_EQ(Save(old_, 3).code, 0);
  CopyDirectory(2);
  Start(new_, 2);
  StatusWith(new_.Endpoints(), "may lack acknowledged writes");
  EXPECT_THAT(Restore(3).err, HasSubstr("bramah: later_log: "));
}

TEST_F(MovesTest, StatusNamesTheDirectoryToKeepAfterACarelessRestore) {
  StopWithLatestLogAt2();
  ASSERT_EQ(Save(old_, 2).code, 0);
  for (const int id : {1, 2}) ASSERT_EQ(Restore(id).code, 0);
  CopyDirectory(3);
  for (const int id : {1, 2, 3}) Start(new_, id);
  StatusWith(new_.Endpoints(), "keep the directory of replica 2 at " + new_.at[2] +
                                   ", unless that restore is a drill or a mistake: stop replica 1 at " + new_.at[1] +
                                   " and replica 3");
  for (const int id : {1, 3}) StartEmpty(id);
  EXPECT_EQ(Must(new_, {"cat", "/ls/demo/f"}), "last");
}

TEST_F(MovesTest, AnOldMajorityThatReturnsStandsAsideForTheRestoredCell) {
  for (const int id : {1, 2, 3}) Stop(old_, id);
  ASSERT_EQ(Save(old_, 1).code, 0);
  new_.at = {{1, old_.at[1]}};
  ASSERT_EQ(Restore(1).code, 0);
  Start(new_, 1);
  Must(new_, {"put", "/ls/demo/f", "restored"});
  for (const int id : {2, 3}) Start(old_, id);
  for (const int id : {2, 3}) StatusWith(old_.at[id], "stands aside");
  EXPECT_EQ(Must(old_, {"cat", "/ls/demo/f"}), "restored");
}

TEST_F(MovesTest, ACopyBesideItsOriginalDoesNotStart) {
  Stop(old_, 1);
  CopyDirectory(1);
  Start(old_, 1);
  Must(old_, {"members", "transfer", "1"});
  for (const Cell* const list : {&old_, &new_}) {
    Start(new_, 1, {"--members", list->Members(), "--listen", new_.at[1]});
    EXPECT_THAT(new_.replicas[1]->Wait().err, HasSubstr("original_runs"));
  }

  using enum std::filesystem::copy_options;
  std::filesystem::copy(DirectoryOf(old_, 2), DirectoryOf(new_, 2), recursive | create_hard_links);
  Start(new_, 2);
  EXPECT_THAT(new_.replicas[2]->Wait().err, HasSubstr("hard links"));
}

TEST_F(MovesTest, ACellOfTwoRecordsAMoveBeforehand) {
  Must(old_, {"members", "remove", "3"});
  Stop(old_, 3);
  old_.at.erase(3);
  Must(old_, {"members", "move", "2=" + new_.at[2]});
  Stop(old_, 2);
  old_.at[2] = new_.at[2];
  Start(old_, 2);
  Must(old_, {"put", "/ls/demo/f", "moved"});
}

TEST_F(MovesTest, ACellWhoseListsAreOutOfDateFindsItselfBehindAWildcardAddress) {
  for (const int id : {1, 2, 3}) Stop(old_, id);
  for (const auto& [id, endpoint] : old_.at) {
    Start(old_, id, {"--members", new_.Members(), "--plaintext", "--listen", "0.0.0.0" + endpoint.substr(endpoint.find(':'))});
  }
  EXPECT_EQ(Must(old_, {"cat", "/ls/demo/f"}), "first");
}

}  // namespace
}  // namespace bramah::cli
