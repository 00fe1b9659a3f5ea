// The figures of `sim compare`, against formulas that know nothing of the simulator. Times are in milliseconds.
#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "lab/commands/plan_file.h"
#include "lab/compare/figure_list.h"
#include "sim/run/run.h"

namespace bramah::lab {
namespace {

// A percentile is rounded up to the end of its bucket.
constexpr double kBucketError = 1.0 / 32;

// Returns the figures of the written plan over its first `seeds` seeds, by id.
std::map<std::string, double> FiguresOfPlan(const std::string& text, uint64_t seeds = 1) {
  v1::Plan plan = ParseWrittenPlan(text).value();
  std::deque<sim::Measures> measures;
  Samples samples;
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    plan.set_seed(seed);
    const sim::RunResult result = sim::RunPlan(plan);
    EXPECT_EQ(result.verdict, sim::Verdict::kOk) << result.note;
    samples.push_back(&measures.emplace_back(result.measures));
  }
  std::map<std::string, double> values;
  for (const ComparedFigure& figure : ListFigures({50}, /*kinds=*/{}, {"near", "far"})) {
    values[figure.id] = Evaluate({figure.statistic}, samples).front();
  }
  return values;
}

// A message takes 1 ms, and a sync 2 ms.
constexpr char kTheoryLan[] = R"(
  duration: 8s replicas: 3 measure { since: 3s until: 7s }
  network { delay_min: 1ms delay_max: 1ms }
  disk { sync_min: 2ms sync_max: 2ms }
)";
// A change goes to the master and to a follower, is synced there, and its result returns both ways.
constexpr double kLanChange = 4 * 1 + 2;

// A message takes 0.05 to 0.1 ms, and 25 ms more between replicas.
constexpr char kTheoryWan[] = R"(
  duration: 8s replicas: 3 measure { since: 4s until: 7s }
  region { name: "servers" process: "r*" }
  network { delay_min: 50us delay_max: 100us link { from: "servers" to: "servers" delay: 25ms } }
  disk { sync_min: 1us sync_max: 1us }
)";
constexpr double kWanChange = 2 * 25 + 4 * 0.075;

TEST(TheoryTest, OneWriterOnALanWaitsForTwoRoundTripsAndASync) {
  const auto figures = FiguresOfPlan(std::string(kTheoryLan) + "clients: 1 workload { kind: SET in_flight: 1 since: 2s }");
  EXPECT_NEAR(figures.at("write_mean_ms"), kLanChange, 0.01 * kLanChange);
  EXPECT_NEAR(figures.at("calls_per_second"), 1000 / kLanChange, 0.01 * 1000 / kLanChange);
}

TEST(TheoryTest, ConcurrentWritesOnAWanWithJitterTakeOneRoundTrip) {
  const auto figures =
      FiguresOfPlan(std::string(kTheoryWan) + "clients: 1 workload { kind: SET in_flight: 32 at_path: true since: 3s }");
  EXPECT_NEAR(figures.at("write_mean_ms"), kWanChange, 0.01 * kWanChange);
  EXPECT_NEAR(figures.at("write_median_ms"), kWanChange, kBucketError * kWanChange);
  // Little's law. The period holds 59 or 60 rounds.
  EXPECT_NEAR(figures.at("calls_per_second"), 32 * 1000 / kWanChange, 32 * 1000 / kWanChange / 59);
}

TEST(TheoryTest, APlanThatAsksForReorderingPaysForRefusedAppends) {
  std::string plan = std::string(kTheoryWan) + "clients: 1 workload { kind: SET in_flight: 32 at_path: true since: 3s }";
  plan.insert(plan.find("delay_min"), "reorder: true ");
  EXPECT_GT(FiguresOfPlan(plan).at("write_mean_ms"), 1.5 * kWanChange);
}

// 3,000 arrivals have a standard deviation of 1.8 %, and the tolerance is three times that.
TEST(TheoryTest, AnOpenLoopOnAWanIsServedAtItsRate) {
  const auto figures = FiguresOfPlan(std::string(kTheoryWan) +
                                     "clients: 4 workload { kind: SET rate: 250 poisson: true at_path: true since: 3s }");
  EXPECT_NEAR(figures.at("calls_per_second"), 1000, 55);
  EXPECT_NEAR(figures.at("write_mean_ms"), kWanChange, 0.01 * kWanChange);
}

// A disk that is never idle makes a write wait for the rest of the present sync, and then for its own.
TEST(TheoryTest, GroupCommitCostsOneAndAHalfSyncs) {
  const auto figures = FiguresOfPlan(R"(
    duration: 8s replicas: 1 clients: 4 measure { since: 4s until: 7s }
    network { delay_min: 100us delay_max: 100us }
    disk { sync_min: 10ms sync_max: 10ms }
    workload { kind: SET rate: 250 poisson: true at_path: true since: 3s })");
  EXPECT_NEAR(figures.at("write_mean_ms"), 1.5 * 10 + 0.2, 0.03 * 15);
}

// A hold lasts 50 ms on average, between an Acquire and a Release. The mean of 640 holds deviates by 2.3 %.
TEST(TheoryTest, EachRoundOfALoopHoldsItsLockForATimeOfItsOwn) {
  const auto figures = FiguresOfPlan(std::string(kTheoryLan) + "clients: 1 workload { kind: LOCK in_flight: 1 hold: 100ms }", 10);
  const double rate = 1000 / (50 + 2 * kLanChange);
  EXPECT_NEAR(figures.at("calls_per_second"), rate, 0.07 * rate);
  EXPECT_NEAR(figures.at("grant_mean_ms"), kLanChange, 0.01 * kLanChange);
}

TEST(TheoryTest, AFreeLockByPathTakesOneChange) {
  const auto figures = FiguresOfPlan(std::string(kTheoryLan) + "clients: 1 workload { kind: LOCK at_path: true in_flight: 1 }");
  EXPECT_NEAR(figures.at("grant_mean_ms"), kLanChange, 0.01 * kLanChange);
}

// The Release that frees the lock also grants it, so a turn is a hold and one change. Each client waits for the other three.
TEST(TheoryTest, ClientsTakeTurnsAtAContendedLock) {
  const auto figures = FiguresOfPlan(std::string(kTheoryLan) + "clients: 4 workload { kind: LOCK in_flight: 1 hold: 100ms }", 10);
  const double turn = 50 + kLanChange;
  EXPECT_NEAR(figures.at("calls_per_second"), 1000 / turn, 0.07 * 1000 / turn);
  EXPECT_NEAR(figures.at("grant_mean_ms"), 3 * turn, 0.07 * 3 * turn);
}

// No read fails, because the files exist before the workload begins.
TEST(TheoryTest, AReadTakesTheRoundTripOfItsRegion) {
  const auto figures = FiguresOfPlan(R"(
    duration: 8s replicas: 3 clients: 2 measure { since: 4s until: 7s }
    region { name: "near" process: "r*" process: "c1" }
    region { name: "far" process: "c2" }
    network { delay_min: 1ms delay_max: 3ms link { from: "near" to: "far" delay: 40ms } }
    workload { kind: GET in_flight: 1 at_path: true paths: 1000 create_files: true since: 3s })");
  EXPECT_NEAR(figures.at("read_mean_ms@near"), 4, 0.03 * 4);
  EXPECT_NEAR(figures.at("read_mean_ms@far"), 84, 0.01 * 84);
  EXPECT_NEAR(figures.at("calls_per_second@far"), 1000.0 / 84, 1.0 / 3);
  EXPECT_EQ(figures.at("failed_calls_per_second"), 0);
}

}  // namespace
}  // namespace bramah::lab
