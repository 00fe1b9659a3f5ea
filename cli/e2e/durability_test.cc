// `bramah server --durability`: what becomes of a replica that syncs its log late, when its process or its machine goes down.
#include <signal.h>

#include <filesystem>
#include <string>

#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;

class DurabilityFlagTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    member_ = TakePort();
    ASSERT_NO_FATAL_FAILURE(StartOne({"--durability", "everysec"}, "solo", member_));
    ASSERT_EQ(Run({"put", "/ls/solo/a", "kept"}).code, 0);
  }
  void End(int signal) {
    servers_.back()->process().Signal(signal);
    servers_.back()->Wait();
  }
  std::string Mark() const {
    for (const fs::directory_entry& entry : fs::directory_iterator(scratch_ + "/1")) {
      if (entry.path().filename().string().starts_with("unsynced-")) return entry.path();
    }
    return "";
  }
  std::string member_;
};

TEST_F(DurabilityFlagTest, AProcessThatIsKilledLosesNothing) {
  End(SIGKILL);
  EXPECT_NE(Mark(), "");
  ASSERT_NO_FATAL_FAILURE(StartOne({}, "solo", member_));
  EXPECT_EQ(Run({"cat", "/ls/solo/a"}).out, "kept");
  EXPECT_EQ(Mark(), "") << "from now on it syncs always";
}

TEST_F(DurabilityFlagTest, AReplicaThatIsStoppedSyncsEverything) {
  End(SIGTERM);
  EXPECT_EQ(Mark(), "");
  EXPECT_EQ(Run({"log", "verify", scratch_ + "/1"}).code, 0);
}

// As its directory looks after another start of the machine.
TEST_F(DurabilityFlagTest, AReplicaWhoseMachineWentDownIsToBeReplaced) {
  End(SIGKILL);
  fs::rename(Mark(), scratch_ + "/1/unsynced-0000000000000001");
  Background& server = StartServer("solo", 1, {"--members", "1=" + member_});
  EXPECT_EQ(server.Wait().code, 73);
  EXPECT_NE(server.err().find("bramah: lost_promise: "), std::string::npos) << server.err();
  EXPECT_NE(server.err().find("; replace this member"), std::string::npos) << server.err();
  const Finished verified = Run({"log", "verify", scratch_ + "/1"});
  EXPECT_EQ(verified.code, 73);
  EXPECT_EQ(verified.err.find("bramah: lost_promise: "), 0u) << verified.err;
  // What it has can still be used for a new cell.
  EXPECT_EQ(Run({"snapshot", "save", scratch_ + "/backup", "--dir", scratch_ + "/1"}).code, 0);
}

}  // namespace
}  // namespace bramah::cli
