#include "ui/terminal/output_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "gtest/gtest.h"

namespace bramah::inline ui {
namespace {

class OutputFileTest : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directory(directory_); }
  void TearDown() override { std::filesystem::remove_all(directory_); }
  std::string Text() const {
    std::ifstream in(path_, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }

  const std::string directory_ = testing::TempDir() + "/whole-file";
  const std::string path_ = directory_ + "/file";
};

TEST_F(OutputFileTest, ReplacesWhatIsThereAndWhatAnInterruptedCommandHasLeft) {
  std::ofstream(path_) << "old";
  std::ofstream(path_ + ".part") << "far more than the new one has";
  ASSERT_FALSE(WriteWholeFile(path_, "new").has_value());
  EXPECT_EQ(Text(), "new");
  EXPECT_FALSE(std::filesystem::exists(path_ + ".part"));
}

TEST_F(OutputFileTest, OnlyTheOwnerReadsItUnlessItIsForAll) {
  struct stat status {};
  ASSERT_FALSE(WriteWholeFile(path_, "secret").has_value());
  ASSERT_EQ(stat(path_.c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
  ASSERT_FALSE(WriteWholeFile(path_, "known", 0644).has_value());
  ASSERT_EQ(stat(path_.c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0644u);
}

TEST_F(OutputFileTest, WhatIsNotFinishedLeavesTheOldOne) {
  std::ofstream(path_) << "old";
  {
    OutputFile file;
    ASSERT_FALSE(file.OpenToReplace(path_).has_value());
    ASSERT_FALSE(file.Write("half").has_value());
    EXPECT_EQ(WriteWholeFile(path_, "another").value().code, "in_use");
  }
  EXPECT_EQ(Text(), "old");
  EXPECT_FALSE(std::filesystem::exists(path_ + ".part"));
}

TEST_F(OutputFileTest, BeginningAnewDiscardsWhatWasWritten) {
  OutputFile file;
  ASSERT_FALSE(file.OpenToReplace(path_).has_value());
  ASSERT_FALSE(file.Write("first attempt").has_value());
  ASSERT_FALSE(file.Begin(3).has_value());
  ASSERT_FALSE(file.Write("new").has_value());
  ASSERT_FALSE(file.Finish().has_value());
  EXPECT_EQ(Text(), "new");
}

TEST_F(OutputFileTest, APipeCannotBeginAnew) {
  std::array<int, 2> ends{};
  ASSERT_EQ(pipe(ends.data()), 0);
  OutputFile file;
  EXPECT_FALSE(file.OpenToReplace("/proc/self/fd/" + std::to_string(ends[1])).has_value());
  EXPECT_FALSE(file.Begin(4).has_value());
  EXPECT_FALSE(file.Write("half").has_value());
  EXPECT_TRUE(file.Begin(4).has_value());
  for (const int end : ends) close(end);
}

TEST_F(OutputFileTest, ALinkOfAnotherUserIsNotFollowed) {
  std::ofstream(path_) << "old";
  const std::string link = directory_ + "/link";
  std::filesystem::create_symlink("file", link);
  if (lchown(link.c_str(), geteuid() + 1, getegid()) != 0) GTEST_SKIP() << "needs root";
  EXPECT_TRUE(WriteWholeFile(link, "new").has_value());
  EXPECT_EQ(Text(), "old");
}

TEST_F(OutputFileTest, ALoopOfLinksIsAnError) {
  std::filesystem::create_symlink("file", path_);
  EXPECT_TRUE(WriteWholeFile(path_, "new").has_value());
  EXPECT_TRUE(std::filesystem::is_symlink(path_));
}

}  // namespace
}  // namespace bramah::inline ui
