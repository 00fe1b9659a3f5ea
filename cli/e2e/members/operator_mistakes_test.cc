// Operators' mistakes with directories, member lists and backups, on real replicas.
#include <gtest/gtest.h>
#include <signal.h>

#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

class OperatorMistakesTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    for (int id = 1; id <= 6; ++id) at_[id] = TakePort();
    environment_["BRAMAH_ENDPOINTS"] = at_[1] + "," + at_[2] + "," + at_[3];
  }

  // "1=A,2=B", with the endpoints from number `first` on.
  std::string List(int count, int first = 1) {
    std::string list;
    for (int id = 1; id <= count; ++id) list += (id == 1 ? "" : ",") + std::to_string(id) + "=" + at_[first + id - 1];
    return list;
  }
  std::string DirectoryOf(int id) const { return scratch_ + "/" + std::to_string(id); }
  Background& Start(int id, const std::vector<std::string>& flags) { return *(running_[id] = &StartServer("demo", id, flags)); }
  void Kill(int id) {
    running_[id]->process().Signal(SIGKILL);
    running_[id]->Wait();
  }
  static bool Logs(Background& server, const std::string& text) {
    return WaitFor([&] { return server.err().find(text) != std::string::npos; });
  }
  bool Reports(const std::string& text) {
    return WaitFor([&] { return Run({"status", "-o", "json"}).out.find(text) != std::string::npos; });
  }
  void Must(const std::vector<std::string>& args) {
    const Finished finished = Run(args);
    EXPECT_EQ(finished.code, 0) << finished.err;
  }
  void Found(int count) {
    for (int id = 1; id <= count; ++id) Start(id, {"--members", List(count)});
    Must({"put", "/ls/demo/f", "kept"});
  }
  void Join(int id, const std::string& endpoint, const std::string& member) {
    EXPECT_TRUE(Logs(Start(id, {"--listen", endpoint, "--join", member}), "is waiting to be added to the cell"));
  }
  // From one replica to three, with replica 2 as the master.
  void Grow() {
    for (const int id : {2, 3}) {
      Join(id, at_[id], at_[1]);
      Must({"members", "add", std::to_string(id) + "=" + at_[id]});
    }
    Must({"members", "transfer", "2"});
  }
  Finished Restore(const std::string& backup, const std::string& directory, const std::vector<std::string>& flags = {}) {
    std::vector<std::string> args = {"snapshot", "restore", backup, "--dir", scratch_ + "/" + directory, "--listen", at_[4]};
    args.insert(args.end(), flags.begin(), flags.end());
    return Bramah(args);
  }

  std::map<int, std::string> at_;
  std::map<int, Background*> running_;
};

TEST_F(OperatorMistakesTest, AnOlderCopyStopsAndStaysStopped) {
  Found(1);
  Kill(1);
  std::filesystem::copy(DirectoryOf(1), scratch_ + "/copy");
  Start(1, {"--members", List(1)});
  Grow();
  Kill(1);
  const std::vector<std::string> on_copy = {"--members", List(1), "--dir", scratch_ + "/copy"};
  const Finished stopped = Start(1, on_copy).Wait();
  EXPECT_EQ(stopped.code, 73) << stopped.err;
  EXPECT_NE(stopped.err.find("bramah members replace"), std::string::npos) << stopped.err;
  EXPECT_EQ(Run({"cat", "/ls/demo/f"}).out, "kept");
  Kill(2);
  Kill(3);
  EXPECT_EQ(Start(1, on_copy).Wait().code, 73);
  const Finished saved = Bramah({"snapshot", "save", scratch_ + "/backup", "--dir", scratch_ + "/copy"});
  EXPECT_NE(saved.err.find("is an older copy"), std::string::npos) << saved.err;
}

TEST_F(OperatorMistakesTest, AnEmptyFounderIsClaimedAndCanBeReplacedAtItsAddress) {
  Found(1);
  Grow();
  Kill(1);
  Start(1, {"--members", List(1), "--dir", scratch_ + "/empty", "--founding-wait", "1m"});
  EXPECT_TRUE(Reports("claimed"));
  EXPECT_EQ(Run({"cat", "/ls/demo/f"}).out, "kept");
  for (const char* verb : {"add", "move"}) {
    EXPECT_NE(Run({"members", verb, "1=" + at_[1]}).err.find("lost_directory"), std::string::npos) << verb;
  }
  Kill(1);
  Start(1, {"--listen", at_[1], "--join", at_[2], "--dir", scratch_ + "/joining"});
  EXPECT_TRUE(Reports("lost_directory"));
  Kill(1);
  Join(4, at_[1], at_[2]);
  Must({"members", "replace", "1", "4=" + at_[1]});
}

TEST_F(OperatorMistakesTest, AReplacedReplicaThatRunsOnAnEmptyDirectoryOnlyHasToStop) {
  Found(3);
  Kill(3);
  Join(4, at_[4], at_[1]);
  Must({"members", "replace", "3", "4=" + at_[4]});
  environment_["BRAMAH_ENDPOINTS"] = at_[1] + "," + at_[2] + "," + at_[3];
  for (const char* option : {"--never-found", "--founding-wait=1m"}) {
    Start(3, {"--members", List(3), "--dir", scratch_ + "/empty" + option, option});
    EXPECT_TRUE(Reports("not_a_member")) << option;
    const Finished status = Run({"status"});
    EXPECT_EQ((status.out + status.err).find("members replace"), std::string::npos) << status.out << status.err;
    Kill(3);
  }
}

TEST_F(OperatorMistakesTest, FoundingCanBeForbidden) {
  Start(1, {"--members", List(1), "--never-found", "--founding-wait", "0s"});
  EXPECT_TRUE(Reports("never_found"));
}

TEST_F(OperatorMistakesTest, TwoReplicasSwapAddressesByWayOfASpareOne) {
  Found(3);
  for (const int id : {1, 2, 3}) {
    EXPECT_TRUE(WaitFor([&] { return Run({"cat", "--read=stale", "--endpoints", at_[id], "/ls/demo/f"}).out == "kept"; }));
  }
  for (const auto& [id, to] : {std::pair(1, 4), std::pair(2, 1), std::pair(1, 2)}) {
    Kill(id);
    EXPECT_TRUE(Logs(Start(id, {"--members", List(3), "--listen", at_[to]}), "recovered"));
    Must({"members", "move", std::to_string(id) + "=" + at_[to]});
  }
  Kill(3);
  Must({"put", "/ls/demo/f", "swapped"});
}

TEST_F(OperatorMistakesTest, ARestoreWaitsForTheEndOfItsCellAndStartsAboveEarlierRestores) {
  Found(1);
  const std::string backup = scratch_ + "/monday";
  Must({"snapshot", "save", backup});
  EXPECT_EQ(Restore(backup, "a").err.find("bramah: cell_runs: "), 0U);
  EXPECT_FALSE(std::filesystem::exists(scratch_ + "/a"));
  EXPECT_EQ(Restore(backup, "drill", {"--cell", "drill"}).code, 0);
  Kill(1);
  uint64_t latest = 0;
  for (const std::string directory : {"a", "b"}) {
    ASSERT_EQ(Restore(backup, directory, {"--at-once"}).code, 0);
    Start(2, {"--members", "2=" + at_[4], "--dir", scratch_ + "/" + directory});
    const Finished held = Run({"lock", "/ls/demo/f", "--endpoints", at_[4], "--", "printenv", "BRAMAH_LOCK_GENERATION"});
    ASSERT_EQ(held.code, 0) << held.err;
    EXPECT_GT(std::stoull(held.out), latest);
    latest = std::stoull(held.out);
    Kill(2);
  }
}

TEST_F(OperatorMistakesTest, AReplicaWhoseDirectoryIsDeletedStopsAndRescuesItsState) {
  Found(1);
  std::filesystem::remove_all(scratch_ + "/1");
  const Finished stopped = running_[1]->Wait();
  EXPECT_EQ(stopped.code, 73);
  EXPECT_NE(stopped.err.find("lost_files"), std::string::npos) << stopped.err;
  EXPECT_EQ(Restore(WordAfter(stopped.err, "that is now in "), "a").code, 0) << stopped.err;
}

TEST_F(OperatorMistakesTest, ACommandWhoseSessionIsEndedGetsSigtermFirst) {
  Start(1, {"--members", List(1), "--lease", "6s", "--keepalive-margin", "5s"});
  const auto holder = StartBramah({"lock", "/ls/demo/job", "--", "sh", "-c",
                                   "trap 'echo warned; exit' TERM; echo session $BRAMAH_SESSION; while :; do sleep .1; done"},
                                  environment_);
  ASSERT_TRUE(WaitFor([&] { return !WordAfter(holder->out(), "session ").empty(); }));
  Must({"sessions", "end", WordAfter(holder->out(), "session ")});
  EXPECT_NE(holder->Wait().out.find("warned"), std::string::npos);
}

}  // namespace
}  // namespace bramah::cli
