// A cell that an earlier release left behind is opened, whole, and goes on. See testdata/format-2/README.md.
#include <signal.h>

#include <fstream>
#include <string>

#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using OldCellTest = CellTest;

constexpr const char* kColumns[] = {"instance",  "content_generation", "content_length", "checksum",        "acl_generation",
                                    "acl_read",  "acl_write",          "acl_change",     "lock_generation", "lock_permits"};

// The nodes as expected.tsv lists them.
std::string Describe(const std::string& path, const nlohmann::json& stat) {
  std::string line = path;
  for (const char* column : kColumns) {
    const nlohmann::json& value = stat.at(column);
    line += "\t" + (value.is_string() ? value.get<std::string>() : value.dump());
  }
  return line;
}

TEST_F(OldCellTest, EveryNodeOfVersion2IsAsItWas) {
  const std::string data = std::string(getenv("TEST_SRCDIR")) + "/bramah/testdata/format-2";
  Background tar({"/bin/tar", "-xJf", data + "/cell.tar.xz", "-C", scratch_}, {});
  ASSERT_EQ(tar.Wait().code, 0) << tar.err();
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));

  std::ifstream expected(data + "/expected.tsv");
  int nodes = 0;
  for (std::string line; std::getline(expected, line); ++nodes) {
    const std::string path = line.substr(0, line.find('\t'));
    const Finished stat = Run({"-o", "json", "stat", path});
    ASSERT_EQ(stat.code, 0) << path << ": " << stat.err;
    EXPECT_EQ(Describe(path, nlohmann::json::parse(stat.out)), line);
  }
  EXPECT_EQ(nodes, 194);

  EXPECT_EQ(Run({"put", "/ls/local/afterwards", "yes"}).code, 0);
  cell_->process().Signal(SIGTERM);
  EXPECT_EQ(cell_->Wait().code, 0);
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));
  EXPECT_EQ(Run({"cat", "/ls/local/afterwards"}).out, "yes");
}

}  // namespace
}  // namespace bramah::cli
