#include "net_real/disk/file_watch.h"

#include <filesystem>
#include <fstream>
#include <string>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

class FileWatchTest : public testing::Test {
 protected:
  static constexpr FileId kLog{FileKind::kSegment, 7};

  void SetUp() override {
    std::filesystem::create_directories(directory_);
    std::ofstream(path_) << "entries";
    ASSERT_FALSE(watch_.FindLost().has_value());
  }
  void TearDown() override { std::filesystem::remove_all(top_); }

  const std::string top_ = testing::TempDir() + "/" + testing::UnitTest::GetInstance()->current_test_info()->name();
  const std::string directory_ = top_ + "/r1";
  const std::string path_ = directory_ + "/" + FileName(kLog);
  FileWatch watch_{directory_, {{.id = kLog}}};
};

TEST_F(FileWatchTest, FindsAFileThatWasDeleted) {
  std::filesystem::remove(path_);
  EXPECT_EQ(watch_.FindLost(), kLog);
}

TEST_F(FileWatchTest, FindsAFileWhoseDirectoryWasMoved) {
  std::filesystem::rename(directory_, top_ + "/aside");
  EXPECT_EQ(watch_.FindLost(), kLog);
}

TEST_F(FileWatchTest, FindsAFileThatWasReplacedByACopy) {
  std::filesystem::copy_file(path_, top_ + "/copy");
  std::filesystem::rename(top_ + "/copy", path_);
  EXPECT_EQ(watch_.FindLost(), kLog);
}

TEST_F(FileWatchTest, IgnoresTheReplicasOwnRemoval) {
  FileOp unlink;
  unlink.kind = FileOp::kUnlink;
  unlink.file = kLog;
  watch_.Begins({unlink});
  std::filesystem::remove(path_);
  EXPECT_FALSE(watch_.FindLost().has_value());
  watch_.Completed({unlink});
  EXPECT_FALSE(watch_.FindLost().has_value());
}

}  // namespace
}  // namespace bramah::net_real
