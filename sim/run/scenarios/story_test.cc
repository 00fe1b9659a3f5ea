// What a run tells of itself: targets of faults, the timeline and the summary.

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"
#include "sim/trace/summary.h"

namespace bramah::sim {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

class StoryTest : public testing::Test {
 protected:
  RunResult Tell(const std::string& items) {
    const absl::StatusOr<v1::Plan> plan = ParsePlan(
        "version: 1 duration_ns: 5000000000 replicas: 3 clients: 1 network { delay_min_ns: 100000 delay_max_ns: 900000 }" +
        items);
    EXPECT_TRUE(plan.ok()) << plan.status();
    options_.observers = {&summary_};
    options_.timeline = [this](Time, const std::string& line) { lines_.push_back(line); };
    return RunPlan(plan.value_or(v1::Plan()), options_);
  }

  std::string FirstMaster() const {
    for (const std::string& line : lines_) {
      if (line.find("serves as master") != std::string::npos) return line.substr(0, 2);
    }
    return "nobody";
  }

  RunOptions options_;
  Summary summary_;
  std::vector<std::string> lines_;
};

TEST_F(StoryTest, AFaultOfTheMasterEndsOnTheReplicaThatItStruck) {
  const RunResult result = Tell(R"(fault { kind: CUT at_ns: 1000000000 from: "master" to: "r*" for_ns: 2000000000 })");
  EXPECT_EQ(result.verdict, Verdict::kOk);
  EXPECT_THAT(lines_, Contains("fault: CUT from " + FirstMaster() + " to r* for 2s: messages are dropped"));
  EXPECT_THAT(lines_, Contains(HasSubstr("serves as master")).Times(2));
  EXPECT_THAT(lines_, Contains("fault ends: CUT from " + FirstMaster() + " to r*"));
  EXPECT_EQ(result.faults_struck, uint64_t{1} << v1::Fault::CUT);
}

TEST_F(StoryTest, NamesWhatNeverHappened) {
  const RunResult result = Tell(R"(
      fault { kind: PAUSE at_ns: 1 process: "master" }
      fault { kind: PAUSE at_ns: 9000000000 process: "r1" }
      fault { kind: PAUSE on { event: "SnapshotInstalled" } }
      operation { kind: LOCK client: "c1" at_ns: 1000000000 path: "/ls/local/l" }
      operation { kind: GET client: "c1" at_ns: 900000000000 path: "/f" })");
  EXPECT_EQ(result.faults_struck, 0U);
  EXPECT_TRUE(summary_.faults().empty());
  EXPECT_THAT(summary_.calls(), Contains(Pair("NOT_FOUND", 1)));
  EXPECT_THAT(summary_.NeverHappened(false),
              ElementsAre(HasSubstr("no call on /ls/local/l succeeded: NOT_FOUND"), HasSubstr("no replica leads"),
                          HasSubstr("its time, 9s, is after the duration, 5s"), HasSubstr("SnapshotInstalled, did not fire"),
                          HasSubstr("1 of 2 operations never began")));
}

TEST_F(StoryTest, AFaultThatChangesNothingHasNotStruck) {
  const RunResult result = Tell(R"(
      fault { kind: CUT at_ns: 1000000000 from: "r1" to: "r1" }
      fault { kind: SLOW_LINK at_ns: 1000000000 from: "r*" to: "r*" }
      fault { kind: ROLL_BACK at_ns: 1000000000 process: "r1" }
      fault { kind: RESTORE at_ns: 1000000000 process: "r3" })");
  EXPECT_EQ(result.faults_struck, 0U);
  EXPECT_THAT(summary_.NeverHappened(false), ElementsAre(HasSubstr("one process"), HasSubstr("no amount"),
                                                         HasSubstr("no COPY_DIRECTORY"), HasSubstr("no BACKUP")));
}

TEST_F(StoryTest, TellsOfLocksAndCallsWithTheirPaths) {
  options_.timeline_has_calls = true;
  Tell(R"(operation { kind: LOCK client: "c1" at_ns: 1000000000 path: "/l" hold_ns: 1000000 })");
  EXPECT_THAT(lines_, Contains("the cell grants /l to c1").Times(1));
  EXPECT_THAT(lines_, Contains(HasSubstr("ACQUIRE /l returns OK")));
  EXPECT_THAT(lines_, Contains("c1 no longer holds /l"));
  EXPECT_TRUE(summary_.NeverHappened(false).empty());
}

TEST_F(StoryTest, ARunThatIsStoppedIsInconclusive) {
  options_.proceed = [](uint64_t number) { return number < 200; };
  const RunResult result = Tell("");
  EXPECT_EQ(result.verdict, Verdict::kInconclusive);
  EXPECT_LT(result.events, 200U);
}

}  // namespace
}  // namespace bramah::sim
