#include <cstddef>
#include <cstdint>

#include "gtest/gtest.h"
#include "sim/record/record.h"
#include "sim/record/testing/recorded_runs.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

TEST(RecordTest, ChangesNoTraceHashAndShowsOneBelieverInCorrectRuns) {
  size_t beliefs = 0;
  for (uint64_t seed = 0; seed < 12; ++seed) {
    const v1::Plan plan = ShortSwarmPlan(seed);
    const Recording recording = RecordRun(plan, {});
    EXPECT_EQ(recording.result.trace_hash, RunPlan(plan).trace_hash) << seed;
    if (recording.result.excuses.undetectable_mistakes > 0) continue;  // a forked cell has two holders
    EXPECT_EQ(OverlappingBeliefs(recording), 0) << seed;
    beliefs += recording.beliefs.size();
  }
  EXPECT_GT(beliefs, 50U);
}

}  // namespace
}  // namespace bramah::sim
