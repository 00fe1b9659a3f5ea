// An ordinary mistake destroys nothing: the command refuses, and names the option that means it.
#include <string>
#include <vector>

#include "cli/testing/test_cell.h"
#include "gmock/gmock.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class RefusalsTest : public CellTest {};

TEST_F(RefusalsTest, AMistakeChangesNothing) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"put", "--parents", "/ls/demo/d/f", "10"}).code, 0);
  const auto holder = StartBramah({"lock", "/ls/demo/d/f", "--", "sh", "-c", "echo held; exec sleep 600"}, environment_);
  ASSERT_TRUE(WaitFor([&] { return holder->out() == "held\n"; })) << holder->err();
  struct Mistake {
    std::vector<std::string> args;
    std::string input;
    int code;
    std::string remedy;
  };
  for (const Mistake& mistake : std::vector<Mistake>{
           {{"put", "/ls/demo/d/f"}, "", 64, "or - as the VALUE"},
           {{"rm", "/ls/demo/d/f"}, "", 75, "--force"},
           {{"rm", "-r", "/ls/demo/d"}, "", 75, "--force"},
           {{"batch"}, "rm /ls/demo/d/f\n", 75, "--force"},
           {{"batch"}, "if /ls/demo/d/f is 10 \nput /ls/demo/d/f 11\nelse\nput /ls/demo/d/f 0\n", 64, "quote both"},
           {{"batch"}, "if /ls/demo/d/f is \"10\"\nput /ls/demo/d/f 11\nelse\nput /ls/demo/d/f 0\n", 64, "quote both"},
           {{"lock", "/ls/demo/", "--", "true"}, "", 64, "complete the path"},
           {{"elect", "/ls/demo/", "--value", "a", "--", "true"}, "", 64, "complete the path"},
           {{"acl", "/ls/demo/", "--read", "nobody", "--force"}, "", 64, "complete the path"},
       }) {
    const Finished run = Run(mistake.args, mistake.input);
    EXPECT_EQ(run.code, mistake.code) << run.err;
    EXPECT_THAT(run.err, HasSubstr(mistake.remedy));
    EXPECT_EQ(Run({"cat", "/ls/demo/d/f"}).out, "10") << run.err;
  }
  EXPECT_EQ(Run({"put", "/ls/demo/d/f", "-"}).code, 0);
  EXPECT_EQ(Run({"rm", "--force", "/ls/demo/d/f"}).code, 0);
  EXPECT_EQ(holder->Wait().code, 76);
}

TEST_F(RefusalsTest, ABackupOfAnotherCellIsReplacedOnlyByForce) {
  const std::string backup = scratch_ + "/nightly";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  for (const char* const contents : {"1", "2"}) {
    ASSERT_EQ(Run({"put", "/ls/demo/f", contents}).code, 0);
    ASSERT_EQ(Run({"snapshot", "save", backup}).code, 0);
  }
  const std::string before = Run({"snapshot", "info", backup}).out;
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  EXPECT_THAT(Run({"snapshot", "save", backup}).err, HasSubstr("other_backup"));
  EXPECT_EQ(Run({"snapshot", "info", backup}).out, before);
  EXPECT_EQ(Run({"snapshot", "save", backup, "--force"}).code, 0);
}

}  // namespace
}  // namespace bramah::cli
