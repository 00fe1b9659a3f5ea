// `bramah snapshot`: backups of real cells, and cells made of them.
#include <signal.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "cli/testing/test_volume.h"

namespace bramah::cli {
namespace {

using nlohmann::json;

class SnapshotTest : public ServersTest {
 protected:
  std::string File(const std::string& name) const { return scratch_ + "/" + name; }

  // Makes a replica of `file`, starts it, and names its cell in the environment.
  void Restore(const std::string& file) {
    const std::string endpoint = TakePort();
    const Finished restored = Run({"snapshot", "restore", file, "--dir", File("new"), "--listen", endpoint, "--at-once", "-o", "json"});
    ASSERT_EQ(restored.code, 0) << restored.err;
    const json made = json::parse(restored.out);
    const int id = made["replica"];
    StartServer(made["cell"], id, {"--dir", File("new"), "--members", std::to_string(id) + "=" + endpoint});
    environment_["BRAMAH_ENDPOINTS"] = endpoint;
    ASSERT_TRUE(WaitFor([&] { return Run({"status"}).code == 0; }));
  }
  void KillAll() {
    for (const auto& server : servers_) {
      server->process().Signal(SIGKILL);
      server->Wait();
    }
  }
};

TEST_F(SnapshotTest, C70ABackupOfARunningCellBecomesANewOne) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  ASSERT_EQ(Run({"put", "/ls/trio/a", "kept"}).code, 0);
  const std::string old_id = Status()["cell_id"];
  const uint64_t old_epoch = Status()["epoch"];
  const Finished saved = Run({"snapshot", "save", File("one")});
  ASSERT_EQ(saved.code, 0) << saved.err;
  struct stat info {};
  ASSERT_EQ(stat(File("one").c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777, 0600u);
  EXPECT_EQ(json::parse(Run({"snapshot", "info", File("one"), "-o", "json"}).out)["cell_id"], old_id);
  EXPECT_EQ(Run({"snapshot", "verify", File("one")}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/trio/a", "later"}).code, 0);
  ASSERT_EQ(Run({"snapshot", "save", File("two")}).code, 0);
  EXPECT_EQ(Run({"snapshot", "diff", File("one"), File("two")}).out, "contents  /a\n");
  // A replica that has left runs on, and is the only one that the user names.
  const std::string first = environment_["BRAMAH_ENDPOINTS"].substr(0, environment_["BRAMAH_ENDPOINTS"].find(','));
  ASSERT_EQ(Run({"members", "remove", "1"}).code, 0);
  const Finished elsewhere = Run({"snapshot", "save", File("three"), "--endpoints", first});
  EXPECT_EQ(elsewhere.code, 0) << elsewhere.err;
  KillAll();
  ASSERT_NO_FATAL_FAILURE(Restore(File("one")));
  EXPECT_EQ(Run({"cat", "/ls/trio/a"}).out, "kept");
  EXPECT_NE(Status()["cell_id"], old_id);
  EXPECT_GT(Status()["epoch"], old_epoch);
}

// What an operator does whose majority is lost for ever.
TEST_F(SnapshotTest, ACellGoesOnFromTheDirectoryOfOneReplica) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  ASSERT_EQ(Run({"put", "/ls/trio/a", "kept"}).code, 0);
  ASSERT_TRUE(WaitFor([&] {
    const json replicas = Status()["replicas"];
    return replicas[0]["applied_index"] == replicas[1]["applied_index"] && replicas[0]["applied_index"] == replicas[2]["applied_index"];
  }));
  const std::string survivor = File("1");
  EXPECT_EQ(Run({"snapshot", "save", File("last"), "--dir", survivor}).code, 73) << "it runs";
  KillAll();
  EXPECT_EQ(Run({"snapshot", "save", survivor + "/identity", "--dir", survivor}).code, 64);
  const Finished saved = Run({"snapshot", "save", File("last"), "--dir", survivor});
  ASSERT_EQ(saved.code, 0) << saved.err;
  EXPECT_NE(saved.err.find("lacks any write that was acknowledged without that replica"), std::string::npos) << saved.err;
  ASSERT_NO_FATAL_FAILURE(Restore(File("last")));
  EXPECT_EQ(Run({"cat", "/ls/trio/a"}).out, "kept");
}

TEST_F(SnapshotTest, WhatIsNoBackupIsSaidSo) {
  std::ofstream(File("text")) << "no backup";
  for (const char* verb : {"info", "verify"}) {
    const Finished refused = Run({"snapshot", verb, File("text")});
    EXPECT_EQ(refused.code, 65);
    EXPECT_EQ(refused.err.find("bramah: no_backup: "), 0u) << refused.err;
  }
  EXPECT_EQ(Run({"snapshot", "info", File("none")}).code, 74);
}

TEST_F(SnapshotTest, ARestoreIsRefusedWhereTheStateLeavesNoRoomToRun) {
  const SmallVolume volume(File("volume"), 1 << 20);
  if (!volume.mounted()) GTEST_SKIP() << "run the test as root";
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  for (const std::string name : {"a", "b", "c"}) ASSERT_EQ(Run({"put", "/ls/local/" + name, std::string(100'000, 'x')}).code, 0);
  ASSERT_EQ(Run({"snapshot", "save", File("one")}).code, 0);
  const Finished refused =
      Run({"snapshot", "restore", File("one"), "--cell=drill", "--listen=127.0.0.1:1", "--dir", File("volume/new")});
  EXPECT_EQ(refused.err.find("bramah: no_room: "), 0U) << refused.err;
  EXPECT_FALSE(std::filesystem::exists(File("volume/new")));
}

TEST_F(SnapshotTest, RestoringTouchesNoDirectoryThatIsAReplicas) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  ASSERT_EQ(Run({"snapshot", "save", File("one")}).code, 0);
  const std::vector<std::string> restore = {"snapshot", "restore", File("one"), "--cell=drill", "--listen=127.0.0.1:1", "--dir"};
  const auto into = [&](const std::string& directory) {
    std::vector<std::string> command = restore;
    command.push_back(directory);
    return Run(command);
  };
  EXPECT_EQ(into(File("1")).code, 73) << "a replica runs there";
  ASSERT_EQ(into(File("new")).code, 0);
  EXPECT_EQ(into(File("new")).err.find("bramah: not_empty: "), 0u);
  // What an interrupted restore has left is no replica, and is replaced.
  std::filesystem::remove(File("new") + "/identity");
  EXPECT_EQ(into(File("new")).code, 73);
  const std::ofstream mark(File("new") + "/unfinished-restore");
  EXPECT_EQ(into(File("new")).code, 0);
}

}  // namespace
}  // namespace bramah::cli
