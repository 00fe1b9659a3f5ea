// A cell in which one replica has never been seen: it may be of an earlier release, so calls that such a one does not know are not
// made, and nobody notices.
#include <signal.h>

#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

constexpr const char* kMembers = "1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003";

class UpdatingTest : public testing::Test {
 protected:
  void Start(const std::string& id) {
    replicas_.push_back(StartBramah({"server", "--cell", "demo", "--id", id, "--dir", testing::TempDir() + "/r" + id, "--members",
                                     kMembers}));
  }
  static Finished Run(std::vector<std::string> args) {
    return Bramah(std::move(args), {{"BRAMAH_ENDPOINTS", "127.0.0.1:7001,127.0.0.1:7002"}});
  }

  std::vector<std::unique_ptr<Background>> replicas_;
};

TEST_F(UpdatingTest, FilesAreWrittenCountedAndRemovedAllTheSame) {
  Start("1");
  Start("2");
  for (const bool complete : {false, true}) {
    SCOPED_TRACE(complete);
    if (complete) Start("3");
    ASSERT_TRUE(WaitFor([] { return Run({"put", "/ls/demo/f", "7"}).code == 0; }));
    EXPECT_EQ(Run({"add", "/ls/demo/f", "5"}).out, "12\n");
    EXPECT_EQ(Run({"add", "/ls/demo/new", "5"}).out, "5\n");
    const Finished put = Run({"-o", "json", "put", "/ls/demo/made", "x"});
    EXPECT_EQ(nlohmann::json::parse(put.out)["created"], true) << put.err;
    EXPECT_EQ(Run({"put", "--if-generation", "9", "/ls/demo/f", "x"}).code, 75);
    for (const char* path : {"/ls/demo/f", "/ls/demo/new", "/ls/demo/made"}) EXPECT_EQ(Run({"rm", path}).code, 0) << path;
    EXPECT_EQ(Run({"rm", "/ls/demo/f"}).code, 75);
  }
}

}  // namespace
}  // namespace bramah::cli
