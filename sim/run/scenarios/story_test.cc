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

// At 2 s nothing is written, r3 is down, and c1 has nothing to do. At 3 s c1 writes.
TEST_F(StoryTest, EachKindOfFaultCountsOnlyIfItChangesSomething) {
  struct Row {
    const char* kind;
    const char* idle;
    const char* effective;
  };
  const Row rows[] = {
      {"CRASH_PROCESS", "process: 'r3'", "process: 'r1'"},
      {"CRASH_PROCESS", "process: 'r3' between_effects: true", "process: 'r1' between_effects: true"},
      {"CRASH_MACHINE", "process: 'r3'", "process: 'r1'"},
      {"PAUSE", "process: 'r3' for_ns: 500000000", "process: 'r1' for_ns: 500000000"},
      {"STOP_REPLICA", "process: 'r4'", "process: 'r3'"},
      {"CUT", "from: 'r3' to: 'r1' for_ns: 500000000", "from: 'r1' to: 'r2' for_ns: 500000000"},
      {"SLOW_LINK", "from: 'r3' to: 'r1' amount: 1000", "from: 'r1' to: 'r2' amount: 1000"},
      {"HOLD", "from: 'r3' to: 'r1' for_ns: 1000", "from: 'r1' to: 'r2' for_ns: 1000"},
      {"DROP", "from: 'r*' to: 'r*' message: 'SnapshotChunk'", "from: 'r*' to: 'r*' message: 'AppendReply'"},
      {"STRANGER", "from: 'c1' to: 'r4' for_ns: 1", "from: 'r*' to: 'r*' for_ns: 900000000"},
      {"RESOLVER", "from: 'r3' to: 'r1' answer: UNKNOWN_NAME",  // only a process that starts again has to dial
       "from: 'c1' to: 'r*' amount: 1000 } fault { kind: CRASH_MACHINE process: 'c1' at_ns: 2100000000 for_ns: 1000"},
      {"IMPOSTOR", "from: 'r3' to: 'r1'", "from: 'r1' to: 'r2'"},
      {"FAIL_SYNC", "process: 'r3'", "process: 'r1'"},
      {"FAIL_WRITE", "process: 'r3'", "process: 'r1'"},
      {"NO_SPACE", "process: 'r1' for_ns: 1000", "process: 'r1'"},
      {"SLOW_DISK", "process: 'r1' amount: 1000 for_ns: 1000", "process: 'r1' amount: 1000"},
      {"SLOW_CPU", "process: 'r3' amount: 1000", "process: 'r1' amount: 1000"},
      {"THROTTLE", "process: 'r3' amount: 3000000", "process: 'r1' amount: 3000000"},
      {"BIT_FLIP", "process: 'r4'", "process: 'r3'"},
      {"FREEZE_CLOCK", "process: 'r3' for_ns: 1000", "process: 'r1' for_ns: 1000"},
      {"TRANSFER", "process: 'follower'", "process: 'master'"},
      {"GARBLE", "process: 'r1' input: CHANNEL", "process: 'master' input: TERM"},
      {"UPGRADE", "process: 'r4'", "process: 'r1'"},
      {"WRONG_MEMBERS", "process: 'r1' to: 'r1'", "process: 'r5' to: 'r5' to: 'r4'"},
  };
  for (const Row& row : rows) {
    for (const char* const fields : {row.idle, row.effective}) {
      const v1::Plan plan = ParsePlan(std::string(R"(version: 1 duration_ns: 4000000000 replicas: 5 founders: 3 clients: 1
          certificates: true clocks_lie: true knobs { segment_bytes: 4096 } network { delay_min_ns: 100000 delay_max_ns: 900000 }
          operation { kind: SET client: "c1" path: "/f" at_ns: 3000000000 bytes: 9000 }
          fault { kind: STOP_REPLICA process: "r4" }
          fault { kind: CRASH_MACHINE process: "r3" at_ns: 1000000000 }
          fault { at_ns: 2000000000 kind: )") + row.kind + " " + fields + " }").value();
      Summary summary;
      options_.observers = {&summary};
      const RunResult result = RunPlan(plan, options_);
      const bool counts = fields == row.effective;
      EXPECT_THAT(summary.NeverHappened(false), Contains(HasSubstr("fault[2]")).Times(counts ? 0 : 1))
          << row.kind << " " << fields;
      const uint64_t of_all = uint64_t{1} << v1::Fault::STOP_REPLICA | uint64_t{1} << v1::Fault::CRASH_MACHINE;
      EXPECT_EQ(result.faults_struck, of_all | uint64_t{counts} << plan.fault(2).kind()) << row.kind << " " << fields;
    }
  }
}

TEST_F(StoryTest, TheOperatorRestartsASoleFounderThatHasHeardAWrongList) {
  const v1::Plan plan = ParsePlan(R"(version: 1 duration_ns: 2000000000 replicas: 2 founders: 1
      knobs { founding_wait_ns: 1000000000 } network { delay_min_ns: 100000 delay_max_ns: 900000 }
      fault { kind: WRONG_MEMBERS process: "r2" to: "r1" to: "r2" for_ns: 1000000 })").value();
  EXPECT_EQ(RunPlan(plan).verdict, Verdict::kOk);
}

TEST_F(StoryTest, ADiskThatIsSparedIsNotLost) {
  const std::string loss = R"(fault { kind: LOSE_DISK process: "r1" at_ns: 2000000000 for_ns: 1000000000 })";
  EXPECT_EQ(Tell(loss).faults_struck, uint64_t{1} << v1::Fault::LOSE_DISK);
  const RunResult spared = Tell(loss + R"(fault { kind: CRASH_PROCESS process: "r2" })");
  EXPECT_EQ(spared.faults_struck >> v1::Fault::LOSE_DISK & 1, 0U);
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
