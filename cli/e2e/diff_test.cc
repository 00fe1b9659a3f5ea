// `sim diff` and `sim replay --history`.

#include <filesystem>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class DiffTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    std::filesystem::copy_file("testdata/plans/hand_over.plan", scratch_ + "/plan");
    // The trace `old` is as release 0.4 writes it.
    ASSERT_EQ(Shell(R"(b replay plan --trace trace && sed 's/,"marks_last":true//; s/,"step":.*/}/' trace > old)").code, 0);
  }

  // Runs `script` in the scratch directory, where `b` is `bramah sim`.
  Finished Shell(const std::string& script) {
    const std::string start = R"(cd "$1"; b() { "$0" sim "$@"; }; )";
    return Background({"/bin/sh", "-c", start + script, std::filesystem::absolute(BramahPath()), scratch_}, environment_).Wait();
  }
};

TEST_F(DiffTest, ARunEqualsItselfInEveryForm) {
  for (const char* script :
       {"b diff plan plan", "b diff plan trace", "b diff old trace", "b diff plan old", R"(sed 's/$/\r/' trace | b diff - plan)",
        R"(sed '1s/^/\xef\xbb\xbf/' trace | b diff trace -)", "cat plan | b diff - --vary no_pre_vote=true,true",
        R"({ echo; sed 's/^{/ {\n/' trace; echo ' '; } | b diff - plan)",
        "cat plan | b diff 3 3 --plan -", "b plan 3 --duration 1s | b diff - 3 --duration 1s --set no_pre_vote=true"}) {
    const Finished run = Shell(script);
    EXPECT_EQ(run.code, 0) << script << ": " << run.err;
    EXPECT_THAT(run.out, testing::StartsWith("equal: ")) << script;
  }
}

TEST_F(DiffTest, AKnobShowsAtTheFirstStepThatItChanges) {
  const Finished run = Shell("b diff plan --vary no_pre_vote=false,true -o json");
  ASSERT_EQ(run.code, 1) << run.err;
  const nlohmann::json diff = nlohmann::json::parse(run.out);
  const nlohmann::json& side = diff["sides"][1];
  const std::string step = side["step"]["step"].dump();
  EXPECT_EQ(Shell("b replay plan --set no_pre_vote=true --trace other > /dev/null; "
                  "cmp -i $(head -n 1 trace | wc -c) trace other | sed 's/.* //'")
                .out,
            step + "\n");
  EXPECT_EQ(side["step"]["input"], "timer election");
  const nlohmann::json& cause = side["causes"].at(0);
  EXPECT_THAT(cause["effects"].at(cause["effect"].get<size_t>() - 1).get<std::string>(), HasSubstr("arm election"));
  EXPECT_THAT(side["state"].get<std::string>(),
              testing::ContainsRegex("replay plan --set no_pre_vote=true .*--until " + step + " --state r[1-3]$"));
}

TEST_F(DiffTest, SaysWhatIsWrongWithItsInput) {
  struct Row {
    const char* script;
    int code;
    const char* message;
  };
  for (const Row& row : std::vector<Row>{
           {"head -n 50 trace > x; b diff plan x", 65, "x is truncated after step 49"},
           {"head -c -9 trace > x; b diff x x", 65, "x is truncated"},
           {"head -c -9 old > x; b diff x old", 65, "x is truncated"},
           {"head -n 50 old > x; b diff old x", 1, "x may be truncated"},
           {"sed 9d trace > x; b diff x trace", 65, "x has a missing or damaged line after step 7"},
           {"sed 1d trace > x; b diff x trace", 65, "x does not begin with the header"},
           {"echo hello | b diff trace -", 65, "neither a trace nor a plan: -:"},
           {": > x; b diff x trace", 65, "x is empty"},
           {"b diff trace missing", 74, "cannot read missing"},
           {"b diff trace .", 74, "cannot read ."},
           {"b diff plan", 64, "compares two things"},
           {"b diff plan plan --vary no_pre_vote=false,true", 64, "compares two things"},
           {"b diff plan --vary lease=5s,6s,7s", 64, "more than two values"},
           {"b diff plan --vary no_prevote=false,true", 64, "no_pre_vote"},
           {"b diff trace --vary no_pre_vote=false,true", 64, "--vary has no effect on a trace"},
           {"b diff trace old --set no_pre_vote=true", 64, "--set has no effect on a trace"},
           {"b diff plan trace --clients 2", 64, "--clients"},
           {"b replay plan --history plan", 64, "would overwrite the plan"},
           {"b replay plan --history missing/history", 74, "missing/history"},
       }) {
    const Finished run = Shell(row.script);
    EXPECT_EQ(run.code, row.code) << row.script;
    EXPECT_THAT(run.err, HasSubstr(row.message)) << row.script;
  }
}

TEST_F(DiffTest, TheTextOfATraceCannotCommandTheTerminal) {
  const Finished run = Shell(R"(sed '9s/"process":"/&\\u001b[2J/' trace | b diff trace -)");
  EXPECT_EQ(run.code, 1);
  EXPECT_THAT(run.out, testing::AllOf(HasSubstr("\\x1b[2J"), testing::Not(HasSubstr("\x1b"))));
}

TEST_F(DiffTest, TheHistoryHasEachHoldOfTheLock) {
  EXPECT_EQ(Shell("b replay plan --history h > /dev/null && grep -c ':type :ok, :f :[a-z]*, :key {:lock \"/l\"}' h").out, "4\n");
}

}  // namespace
}  // namespace bramah::cli
