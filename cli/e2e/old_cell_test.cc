// A cell that an earlier release left behind is opened, whole, and goes on. See testdata/format-2/README.md.
#include <signal.h>

#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

constexpr const char* kColumns[] = {"instance", "content_generation", "content_length", "checksum",        "acl_generation",
                                    "acl_read", "acl_write",          "acl_change",     "lock_generation", "lock_permits"};

// The nodes as expected.tsv lists them.
std::string Describe(const std::string& path, const nlohmann::json& stat) {
  std::string line = path;
  for (const char* column : kColumns) {
    const nlohmann::json& value = stat.at(column);
    line += "\t" + (value.is_string() ? value.get<std::string>() : value.dump());
  }
  return line;
}

// The parameter is the version of the format.
class OldCellTest : public CellTest, public testing::WithParamInterface<int> {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    Background tar({"/bin/tar", "-xJf", data_ + "/cell.tar.xz", "-C", scratch_}, {{"PATH", getenv("PATH")}});
    ASSERT_EQ(tar.Wait().code, 0) << tar.err();
  }

  void ExpectEveryNodeAsItWas() {
    std::ifstream expected(data_ + "/expected.tsv");
    int nodes = 0;
    for (std::string line; std::getline(expected, line); ++nodes) {
      const std::string path = line.substr(0, line.find('\t'));
      const Finished stat = Run({"-o", "json", "stat", path});
      ASSERT_EQ(stat.code, 0) << path << ": " << stat.err;
      EXPECT_EQ(Describe(path, nlohmann::json::parse(stat.out)), line);
    }
    EXPECT_EQ(nodes, GetParam() == 2 ? 194 : 147);
  }

  const std::string data_ =
      std::string(getenv("TEST_SRCDIR")) + "/" + getenv("TEST_WORKSPACE") + "/testdata/format-" + std::to_string(GetParam());
};

TEST_P(OldCellTest, CellUpFindsEveryNodeAsItWas) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));
  ExpectEveryNodeAsItWas();
  EXPECT_EQ(Run({"put", "/ls/local/afterwards", "yes"}).code, 0);
  cell_->process().Signal(SIGTERM);
  EXPECT_EQ(cell_->Wait().code, 0);
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));
  EXPECT_EQ(Run({"cat", "/ls/local/afterwards"}).out, "yes");
}

// Unlike `cell up` this needs no program that starts itself, so it also runs under qemu-user.
TEST_P(OldCellTest, ServersFindEveryNodeAsItWas) {
  const nlohmann::json cell = nlohmann::json::parse(std::ifstream(scratch_ + "/cell/cell.json"));
  nlohmann::json members = cell.value("members", nlohmann::json::object());
  for (const auto& endpoint : cell.value("endpoints", nlohmann::json::array())) {
    const std::string id = std::to_string(members.size() + 1);
    members[id] = endpoint;
  }
  std::string endpoints;
  for (const auto& endpoint : members) endpoints += (endpoints.empty() ? "" : ",") + endpoint.get<std::string>();
  std::vector<std::unique_ptr<Background>> servers;
  for (const auto& [id, endpoint] : members.items()) {
    servers.push_back(StartBramah({"server", "--cell", "demo", "--id", id, "--dir", scratch_ + "/cell/r" + id, "--listen",
                                   endpoint.get<std::string>(), "--join", endpoints}));
  }
  environment_ = {{"BRAMAH_ENDPOINTS", endpoints}, {"BRAMAH_TIMEOUT", "60s"}};
  ExpectEveryNodeAsItWas();
  EXPECT_EQ(Run({"put", "/ls/local/afterwards", "yes"}).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/local/afterwards"}).out, "yes");
}

INSTANTIATE_TEST_SUITE_P(Formats, OldCellTest, testing::Values(2, 3), testing::PrintToStringParamName());

}  // namespace
}  // namespace bramah::cli
