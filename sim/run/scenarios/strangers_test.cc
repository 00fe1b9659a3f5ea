// What becomes of those who meet another cell of the same name, in whole runs.
#include <algorithm>
#include <string>
#include <vector>

#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

// c1 begins anew while it is among strangers.
constexpr char kMet[] = R"(
  version: 1 seed: 1 duration_ns: 20000000000 replicas: 3 clients: 2
  network { delay_min_ns: 100000 delay_max_ns: 1000000 }
  disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 }
  fault { kind: CRASH_PROCESS process: "c1" at_ns: 3100000000 for_ns: 100000000 }
)";

class Strangers : public RunTrace {
 protected:
  // Whether somebody whose name begins with `kind` refused a member for the sake of its cell, or was refused.
  bool Refused(char kind) const {
    return std::any_of(told_.begin(), told_.end(), [kind](const Told& told) {
      return told.process[0] == kind && told.Is("PeerRefused") && told.effect["code"] == "MIXED_CELLS";
    });
  }
};

TEST_F(Strangers, ReplicasOfTwoCellsRefuseEachOther) {
  Run(std::string(kMet) + R"(fault { kind: STRANGER from: "r*" to: "r2" at_ns: 3000000000 for_ns: 3000000000 })");
  EXPECT_TRUE(Refused('r'));
  EXPECT_TRUE(Refused('s'));
}

TEST_F(Strangers, AClientThatHearsOfTwoCellsIsServedWhenOneIsLeft) {
  Run(std::string(kMet) + R"(
      fault { kind: STRANGER from: "c1" to: "r2" at_ns: 3000000000 for_ns: 3000000000 }
      operation { kind: SET client: "c1" at_ns: 4000000000 path: "/f" bytes: 10 })");
  size_t mixed = 0;
  for (const auto& [at, outcome] : Answers("c1")) {
    if (outcome.code() == v1::MIXED_CELLS) ++mixed;
    const bool among_them = at > 3'100 * kMillisecond && at < 6 * kSecond;
    EXPECT_EQ(outcome.code() == v1::MIXED_CELLS, among_them) << at;
  }
  EXPECT_GT(mixed, 2u);
  const auto written = Asked("c1", v1::SET_CONTENTS);
  ASSERT_FALSE(written.empty());
  EXPECT_GT(written[0].first, 6 * kSecond);
}

// Nothing can tell him; that is why the cells must not be mixed up for everybody at once.
TEST(StrangersTest, WhatAClientBelievesAmongThemIsJudged) {
  const auto plan = ParsePlan(std::string(kMet) + R"(
      fault { kind: STRANGER from: "c1" to: "r*" at_ns: 3000000000 for_ns: 6000000000 }
      operation { kind: LOCK client: "c1" at_ns: 5000000000 path: "/l" hold_ns: 2000000000 }
      operation { kind: LOCK client: "c2" at_ns: 5000000000 path: "/l" hold_ns: 2000000000 })");
  ASSERT_TRUE(plan.ok()) << plan.status();
  std::vector<std::string> lines;
  RunOptions options;
  // These say so first, because his own cell has no such entry.
  options.ignored = {"session.exactly_once", "lock.certainty", "cause.feature"};
  options.timeline = [&lines](Time, const std::string& line) { lines.push_back(line); };
  const RunResult result = RunPlan(*plan, options);
  ASSERT_EQ(result.verdict, Verdict::kViolation);
  EXPECT_EQ(result.violations[0].checker, "lock.two_believers") << result.violations[0].message;
  const auto is_the_fault = [](const std::string& line) { return line.starts_with("fault: STRANGER from c1 to r*"); };
  EXPECT_TRUE(std::any_of(lines.begin(), lines.end(), is_the_fault));
}

}  // namespace
}  // namespace bramah::sim
