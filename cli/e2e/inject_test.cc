// `sim inject`.

#include <fstream>
#include <string>

#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class InjectTest : public ServersTest {
 protected:
  // Two clients lock `path` in turn, and the resource ignores their tokens.
  std::string WritePlan(const std::string& path) {
    std::ofstream plan(scratch_ + "/plan");
    plan << "duration: 3s replicas: 1 clients: 2 no_fencing: true\n";
    for (const char* who : {"client: 'c1' at: 2s", "client: 'c2' at: 2100ms"})
      plan << "operation { kind: LOCK " << who << " path: '" << path << "' hold: 200ms fenced: true }\n";
    return scratch_ + "/plan";
  }
};

TEST_F(InjectTest, TheSavedPlanRepeatsTheViolation) {
  const std::string saved = scratch_ + "/saved";
  const auto found = Run({"sim", "inject", "--faults", "pause", WritePlan("/l"), "--process", "c1", "--out", saved});
  EXPECT_EQ(found.code, 1);
  EXPECT_THAT(found.out, HasSubstr("violates sequencer.fencing"));
  EXPECT_THAT(Run({"sim", "replay", saved}).out, HasSubstr("VIOLATION of sequencer.fencing"));
  EXPECT_EQ(Run({"sim", "inject", saved}).code, 65);
}

TEST_F(InjectTest, SaysWhatThePlanNeverDid) {
  EXPECT_THAT(Run({"sim", "inject", WritePlan("/no/l"), "--to", "1ns"}).out, HasSubstr("no call on /no/l succeeded"));
}

TEST_F(InjectTest, TheTimeLimitCoversTheRunWithoutAFault) {
  const auto stopped = Run({"sim", "inject", WritePlan("/l"), "--wall", "1ns"});
  EXPECT_EQ(stopped.code, 2);
  EXPECT_THAT(stopped.out, testing::AllOf(HasSubstr("--wall ended the run without"), HasSubstr("incomplete: 0 of 0")));
}

}  // namespace
}  // namespace bramah::cli
