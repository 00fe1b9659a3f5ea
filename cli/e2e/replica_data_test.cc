// Real replicas come back from their snapshots, and one that was away for long gets one from the leader.
#include <signal.h>

#include <filesystem>
#include <sstream>
#include <string>

#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;

class ReplicaDataTest : public CellTest {
 protected:
  // More than a megabyte of log, after which a replica takes a snapshot.
  void WriteMegabyte() {
    for (int i = 0; i < 6; ++i) {
      value_ = std::to_string(++writes_) + std::string(200'000, 'x');
      ASSERT_EQ(Run({"put", "/ls/local/large"}, value_).code, 0);
    }
  }
  static bool Holds(const std::string& directory, const std::string& prefix) {
    for (const fs::directory_entry& entry : fs::directory_iterator(directory)) {
      const std::string name = entry.path().filename();
      if (name.compare(0, prefix.size(), prefix) == 0 && entry.path().extension() != ".tmp") return true;
    }
    return false;
  }
  static bool HoldsFirstSegment(const std::string& directory) { return fs::exists(directory + "/wal-0000000000000001"); }

  std::string value_;
  int writes_ = 0;
};

TEST_F(ReplicaDataTest, KilledReplicasComeBackFromTheirSnapshots) {
  const std::string directory = scratch_ + "/cell";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", directory}));
  ASSERT_EQ(Run({"put", "/ls/local/early", "early"}).code, 0);
  // Until nothing is left of the log's beginning: who forgot the snapshot would have forgotten that write.
  const auto from_snapshots = [&] {
    for (const char* replica : {"/r1", "/r2", "/r3"}) {
      if (!Holds(directory + replica, "snapshot-") || HoldsFirstSegment(directory + replica)) return false;
    }
    return true;
  };
  while (!from_snapshots()) {
    ASSERT_LT(writes_, 300) << cell_->err();
    ASSERT_NO_FATAL_FAILURE(WriteMegabyte());
  }
  for (const uint32_t id : {1, 2, 3}) {
    const pid_t process = ProcessOf(id);
    ASSERT_GT(process, 0);
    ASSERT_EQ(kill(process, SIGKILL), 0);
  }
  cell_->Wait();
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", directory}));
  EXPECT_EQ(Run({"cat", "/ls/local/early"}).out, "early");
  EXPECT_EQ(Run({"cat", "/ls/local/large"}).out, value_);
}

TEST_F(ReplicaDataTest, ReplicaThatWasAwayGetsASnapshotFromTheLeader) {
  const std::string directory = scratch_ + "/cell";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", directory}));
  const uint32_t away = Status()["master"] == 3 ? 2 : 3;
  const std::string name = std::to_string(away);
  const pid_t process = ProcessOf(away);
  ASSERT_GT(process, 0);
  ASSERT_EQ(kill(process, SIGKILL), 0);
  ASSERT_NO_FATAL_FAILURE(WriteMegabyte());
  ASSERT_NO_FATAL_FAILURE(WriteMegabyte());
  std::string members;
  std::istringstream list(environment_["BRAMAH_ENDPOINTS"]);
  std::string own;
  uint32_t id = 0;
  for (std::string endpoint; std::getline(list, endpoint, ',');) {
    if (++id == away) own = endpoint;
    members += (id == 1 ? "" : ",") + std::to_string(id) + "=" + endpoint;
  }
  const auto replica = StartBramah({"server", "--cell", "demo", "--id", name, "--dir", directory + "/r" + name, "--members", members});
  ASSERT_TRUE(WaitFor([&] { return replica->err().find("installed a snapshot at ") != std::string::npos; })) << replica->err();
  const Environment only{{"BRAMAH_ENDPOINTS", own}};
  EXPECT_TRUE(WaitFor([&] { return Bramah({"cat", "--read", "stale", "/ls/local/large"}, only).out == value_; })) << replica->err();
}

}  // namespace
}  // namespace bramah::cli
