// `bramah log` on the directories of a real cell: as they are, and damaged.
#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr const char* kSecret = "contents that nobody is to see";

std::string BytesOf(const fs::path& file) {
  std::ostringstream bytes;
  bytes << std::ifstream(file, std::ios::binary).rdbuf();
  return bytes.str();
}

class LogTest : public CellTest {
 protected:
  // A cell of three that has run, with files in it.
  void SetUp() override {
    CellTest::SetUp();
    ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));
    ASSERT_EQ(Run({"put", "/ls/local/first", kSecret}).code, 0);
    ASSERT_EQ(Run({"put", "/ls/local/last", kSecret}).code, 0);
  }
  void Stop() {
    cell_->process().Signal(SIGTERM);
    ASSERT_EQ(cell_->Wait().code, 0);
  }
  std::string Of(int replica) const { return scratch_ + "/cell/r" + std::to_string(replica); }
  // A new copy of replica 1.
  std::string Copy() {
    const std::string copy = scratch_ + "/copy-" + std::to_string(++copies_);
    fs::copy(Of(1), copy);
    return copy;
  }
  // The code of the only error; what was found is one line, and an exit code that is not 0.
  static std::string Fault(const std::string& directory) {
    const Finished run = Bramah({"log", "verify", directory});
    EXPECT_NE(run.code, 0);
    EXPECT_EQ(run.out, "");
    EXPECT_EQ(std::count(run.err.begin(), run.err.end(), '\n'), 1) << run.err;
    const size_t start = std::string("bramah: ").size();
    return run.err.substr(start, run.err.find(':', start) - start);
  }

  int copies_ = 0;
};

constexpr const char* kSegmentName = "/wal-0000000000000001";

TEST_F(LogTest, ShowsWhatAReplicaHasDoneAndNoContents) {
  ASSERT_NO_FATAL_FAILURE(Stop());
  const Finished text = Bramah({"log", "inspect", Of(1)});
  EXPECT_EQ(text.code, 0) << text.err;
  EXPECT_EQ(text.out.find("cell demo, replica 1, disk "), 0u) << text.out;
  EXPECT_NE(text.out.find(" SET_CONTENTS_AT  /last, session "), std::string::npos) << text.out;
  const Finished all = Bramah({"log", "inspect", Of(1), "--from", "1", "-o", "json"});
  EXPECT_EQ((text.out + all.out).find(kSecret), std::string::npos);
  const json found = json::parse(all.out);
  EXPECT_EQ(found["entries"].size(), found["last_index"]);
  EXPECT_EQ(found["entries"][0]["kind"], "CONFIGURATION");
  EXPECT_EQ(found["entries"][0]["members"].size(), 3u);
  const json last = json::parse(Bramah({"log", "inspect", Of(1), "--last", "2", "-o", "json"}).out)["entries"];
  ASSERT_EQ(last.size(), 2u);
  EXPECT_EQ(last[1]["index"], found["last_index"]);
}

TEST_F(LogTest, AWholeDirectoryIsSaidToBeWhole) {
  ASSERT_NO_FATAL_FAILURE(Stop());
  for (const int replica : {1, 2, 3}) {
    const Finished run = Bramah({"log", "verify", Of(replica)});
    EXPECT_EQ(run.code, 0);
    EXPECT_EQ(run.out.find("ok: 5 files, "), 0u) << run.out;
    EXPECT_EQ(run.err, "");
  }
}

TEST_F(LogTest, ADirectoryInUseIsLeftAlone) {
  for (const char* verb : {"inspect", "verify"}) {
    const Finished run = Bramah({"log", verb, Of(1)});
    EXPECT_EQ(run.code, 73);
    EXPECT_EQ(run.err.find("bramah: directory_in_use: "), 0u) << run.err;
  }
}

TEST_F(LogTest, DamageIsFound) {
  ASSERT_NO_FATAL_FAILURE(Stop());
  const std::string flipped = Copy();
  std::string bytes = BytesOf(flipped + kSegmentName);
  const size_t first = bytes.find(kSecret);
  ASSERT_NE(first, std::string::npos);
  bytes[first] ^= 1;
  std::ofstream(flipped + kSegmentName, std::ios::binary) << bytes;
  EXPECT_EQ(Fault(flipped), "corrupt_log");
  const Finished seen = Bramah({"log", "inspect", flipped, "-o", "json"});
  EXPECT_EQ(seen.code, 65);
  EXPECT_GT(json::parse(seen.out)["entries"].size(), 3u) << "what comes before the damage";

  const std::string cut = Copy();
  fs::resize_file(cut + kSegmentName, first);
  EXPECT_EQ(Fault(cut), "corrupt_log");

  const std::string missing = Copy();
  fs::remove(missing + kSegmentName);
  EXPECT_EQ(Fault(missing), "corrupt_log");

  const std::string mixed = Copy();
  fs::copy(Of(2) + kSegmentName, mixed + "/wal-0000000000000007");
  EXPECT_EQ(Fault(mixed), "foreign_file");

  const std::string nobodys = Copy();
  fs::remove(nobodys + "/identity");
  EXPECT_EQ(Fault(nobodys), "incomplete_directory");
}

TEST_F(LogTest, WhatACrashLeavesIsToldAndNoDamage) {
  ASSERT_NO_FATAL_FAILURE(Stop());
  const std::string torn = Copy();
  std::fstream(torn + kSegmentName, std::ios::binary | std::ios::in | std::ios::out).seekp(-1, std::ios::end) << 'x';
  const Finished run = Bramah({"log", "verify", torn});
  EXPECT_EQ(run.code, 0);
  EXPECT_EQ(run.out.find("ok: "), 0u) << run.out;
  EXPECT_EQ(run.err.find("bramah: warning: wal-0000000000000001 in "), 0u) << run.err;
}

// The state in it is one that a replica can load.
TEST_F(LogTest, ASnapshotIsShownAndVerified) {
  const auto has_snapshot = [this] {
    return std::any_of(fs::directory_iterator(Of(1)), fs::directory_iterator(), [](const fs::directory_entry& file) {
      return file.path().filename().string().starts_with("snapshot-") && file.path().extension() != ".tmp";
    });
  };
  for (int i = 0; i < 300 && !has_snapshot(); ++i) ASSERT_EQ(Run({"put", "/ls/local/large"}, std::string(200'000, 'x')).code, 0);
  ASSERT_NO_FATAL_FAILURE(Stop());
  const json found = json::parse(Bramah({"log", "inspect", Of(1), "-o", "json"}).out);
  EXPECT_EQ(found["snapshot"]["members"].size(), 3u) << found;
  EXPECT_EQ(found["first_index"], found["snapshot"]["index"].get<uint64_t>() + 1);
  const Finished run = Bramah({"log", "verify", Of(1)});
  EXPECT_EQ(run.code, 0) << run.err;
}

}  // namespace
}  // namespace bramah::cli
