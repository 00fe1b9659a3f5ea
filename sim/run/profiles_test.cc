#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

// With clocks that keep their bound, and with clocks that do not.
TEST(RunPlanTest, EveryProfileIsCleanOnItsFirstSeeds) {
  PlanOptions options;
  options.duration = 20 * kSecond;
  for (const std::string& profile : ProfileNames()) {
    options.profile = profile;
    for (const bool clocks_lie : {false, true}) {
      options.clocks_lie = clocks_lie;
      for (uint64_t seed = 0; seed < 3; ++seed) {
        const RunResult result = RunPlan(MakePlan(seed, options).value());
        EXPECT_EQ(result.verdict, Verdict::kOk) << profile << (clocks_lie ? " lying " : " ") << seed << ": "
                                                << (result.violations.empty() ? result.note : result.violations[0].message);
      }
    }
  }
}

}  // namespace
}  // namespace bramah::sim
