#include "cli/base/whole_file.h"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

class WholeFileTest : public testing::Test {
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

TEST_F(WholeFileTest, ReplacesWhatIsThereAndWhatAnInterruptedCommandHasLeft) {
  std::ofstream(path_) << "old";
  std::ofstream(path_ + ".part") << "far more than the new one has";
  ASSERT_FALSE(WriteWholeFile(path_, "new").has_value());
  EXPECT_EQ(Text(), "new");
  EXPECT_FALSE(std::filesystem::exists(path_ + ".part"));
}

TEST_F(WholeFileTest, OnlyTheOwnerReadsItUnlessItIsForAll) {
  struct stat status {};
  ASSERT_FALSE(WriteWholeFile(path_, "secret").has_value());
  ASSERT_EQ(stat(path_.c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
  ASSERT_FALSE(WriteWholeFile(path_, "known", 0644).has_value());
  ASSERT_EQ(stat(path_.c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0644u);
}

TEST_F(WholeFileTest, WhatIsNotFinishedLeavesTheOldOne) {
  std::ofstream(path_) << "old";
  {
    WholeFile file;
    ASSERT_FALSE(file.Open(path_).has_value());
    ASSERT_FALSE(file.Write(0, "half").has_value());
    EXPECT_EQ(WriteWholeFile(path_, "another").value().code, "in_use");
  }
  EXPECT_EQ(Text(), "old");
  EXPECT_FALSE(std::filesystem::exists(path_ + ".part"));
}

}  // namespace
}  // namespace bramah::cli
