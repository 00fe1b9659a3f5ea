// A cell in which one replica has never been seen: it may be of an earlier release, so calls that such a one does not know are not
// made, and nobody notices.
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

class UpdatingTest : public ServersTest {};

TEST_F(UpdatingTest, FilesAreWrittenCountedAndRemovedAllTheSame) {
  const std::string first = TakePort();
  const std::string second = TakePort();
  const std::vector<std::string> flags = {"--members", "1=" + first + ",2=" + second + ",3=" + TakePort(), "--election-min",
                                          kTestElectionMin};
  environment_["BRAMAH_ENDPOINTS"] = first + "," + second;
  StartServer("demo", 1, flags);
  StartServer("demo", 2, flags);
  for (const bool complete : {false, true}) {
    SCOPED_TRACE(complete);
    if (complete) StartServer("demo", 3, flags);
    ASSERT_TRUE(WaitFor([&] { return Run({"put", "/ls/demo/f", "7"}).code == 0; }));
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
