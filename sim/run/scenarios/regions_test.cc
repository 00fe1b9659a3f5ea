// Whole runs of cells that span regions.
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

constexpr char kReplicasApart[] = R"(
    version: 1 replicas: 3 clients: 1 full_strength: true
    disk { sync_min_ns: 100000 sync_max_ns: 100000 write_min_ns: 1000 write_max_ns: 1000 }
    region { name: "a" process: ["r1", "c1"] } region { name: "b" process: "r2" } region { name: "c" process: "r3" }
)";

// Returns a network in which the three regions are this far apart.
std::string NetworkOfTriangle(Duration delay) {
  const auto link = [delay](const char* ends) { return absl::StrCat(" link { ", ends, " delay_ns: ", delay, " }"); };
  return absl::StrCat(" network { delay_min_ns: 1000 delay_max_ns: 1000", link("from: 'a' to: 'b'"), link("from: 'a' to: 'c'"),
                      link("from: 'b' to: 'c'"), " } ");
}

class AcrossRegionsTest : public testing::Test {
 protected:
  // Returns the checker and the message of the run's violation, or "ok".
  std::string VerdictOf(const std::string& text) {
    RunOptions options;
    options.timeline = [this](Time, const std::string& line) { lines_.push_back(line); };
    const RunResult result = RunPlan(ParsePlan(kReplicasApart + text).value(), options);
    if (result.violations.empty()) return result.verdict == Verdict::kOk ? "ok" : result.note;
    return absl::StrCat(result.violations[0].checker, ": ", result.violations[0].message);
  }

  std::vector<std::string> lines_;
};

// A client that has taken the stranger's cell for its own gets a session only after all faults have ended.
void ExpectMisledOnlyAtFullStrength(v1::Plan plan, const std::string& why_spared) {
  Time opened_at = 0;
  RunOptions options;
  options.timeline = [&opened_at](Time at, const std::string& line) {
    if (line.find("c1 opened session") != std::string::npos) opened_at = at;
  };
  plan.set_full_strength(true);
  RunPlan(plan, options);
  EXPECT_GT(opened_at, plan.duration_ns());
  plan.set_full_strength(false);
  const RunResult spared = RunPlan(plan, options);
  EXPECT_LT(opened_at, plan.duration_ns());
  EXPECT_THAT(spared.weakened, testing::ElementsAre("STRANGER spared c1, " + why_spared));
}

// The client restarts beside the stranger. It waits 250 ms for its own cell, which needs 400 ms, and then looks for
// the master of the wrong cell.
TEST(StrangerInRegionTest, MisleadsAClientThatIsFarFromItsCellOnlyAtFullStrength) {
  const v1::Plan plan = ParsePlan(kReplicasApart + NetworkOfTriangle(200 * kMillisecond) + R"(
      duration_ns: 20000000000 knobs { election_min_ns: 1000000000 }
      fault { kind: CRASH_PROCESS process: "c1" at_ns: 1 for_ns: 10000000000 }
      fault { kind: STRANGER from: "c1" to: "r1" at_ns: 9000000000 }
      operation { kind: SET client: "c1" at_ns: 15000000000 path: "/a" })").value();
  ExpectMisledOnlyAtFullStrength(plan, "whose own cell is much farther away");
}

TEST(StrangerInRegionTest, MisleadsAClientOfAnOverloadedCellOnlyAtFullStrength) {
  const v1::Plan plan = ParsePlan(R"(version: 1 duration_ns: 20000000000 replicas: 3 clients: 1
      network { delay_max_ns: 1000000 }
      fault { kind: CRASH_PROCESS process: "c1" at_ns: 1 for_ns: 10000000000 }
      fault { kind: STRANGER from: "c1" to: "r1" at_ns: 9000000000 }
      fault { kind: SLOW_CPU process: "r*" at_ns: 9000000000 for_ns: 3000000000 amount: 500000000 }
      operation { kind: SET client: "c1" at_ns: 15000000000 path: "/a" })").value();
  ExpectMisledOnlyAtFullStrength(plan, "whose own cell was overloaded");
}

// With so little randomness in their timeouts, the replicas split their votes as long as messages are slow.
TEST_F(AcrossRegionsTest, ALivelockIsReportedHoweverThePlanWritesTheDelay) {
  const std::string variant = R"(duration_ns: 30000000000
      knobs { election_min_ns: 300000000 election_range_ns: 1000000 no_turns: true no_backoff: true no_pre_vote: true })";
  const auto slow_links = [](Duration by) {
    return absl::StrCat("fault { kind: SLOW_LINK from: 'r*' to: 'r*' amount: ", by, " }");
  };
  for (const std::string& delay : {std::string("network { delay_min_ns: 31000000 delay_max_ns: 31000000 }"),
                                   NetworkOfTriangle(0) + slow_links(31 * kMillisecond), NetworkOfTriangle(31 * kMillisecond),
                                   NetworkOfTriangle(55 * kMillisecond) + slow_links(55 * kMillisecond)}) {
    EXPECT_THAT(VerdictOf(variant + delay), testing::MatchesRegex("liveness.majority: .* 20 elections have failed")) << delay;
  }
}

TEST_F(AcrossRegionsTest, NoProgressIsDueWhileAFaultSlowsTheLinksBeyondTheLimit) {
  const std::string slow = R"(duration_ns: 30000000000
      knobs { election_min_ns: 300000000 } fault { kind: SLOW_LINK from: "r*" to: "r*" amount: 2000000000 })";
  EXPECT_EQ(VerdictOf(slow + NetworkOfTriangle(70 * kMillisecond)), "ok");
}

TEST_F(AcrossRegionsTest, ASoundCellSurvivesTheLossOfARegionAndItsMaintenance) {
  const std::string sound = R"(duration_ns: 15000000000 maintenance: true knobs { election_min_ns: 300000000 }
      workload { kind: SET clients: 1 every_ns: 200000000 prefix: "f" paths: 2 }
      fault { kind: CUT from: "a" to: ["b", "c"] both_ways: true at_ns: 3000000000 for_ns: 3000000000 }
      fault { kind: CRASH_MACHINE process: "b" at_ns: 9000000000 })";
  EXPECT_EQ(VerdictOf(sound + NetworkOfTriangle(110 * kMillisecond)), "ok");
  EXPECT_THAT(lines_,
              testing::IsSupersetOf({"setting: the region a has r1 c1", "setting: messages between a and b take 0.11s longer",
                                     "fault ends: CUT from a (r1 c1) to r2 r3"}));
}

TEST_F(AcrossRegionsTest, TheVerdictNamesRegionsThatAreTooFarApart) {
  const std::string verdict =
      VerdictOf("duration_ns: 5000000000 knobs { election_min_ns: 50000000 }" + NetworkOfTriangle(kSecond));
  EXPECT_THAT(verdict, testing::StartsWith("liveness."));
  EXPECT_THAT(verdict,
              testing::EndsWith("(a round trip from r1 in \"a\" to r2 in \"b\" takes up to 2s, but progress is promised only "
                                "up to 0.037s; shorten that link, or raise knobs.election_min)"));
}

}  // namespace
}  // namespace bramah::sim
