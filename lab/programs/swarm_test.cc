#include <cstddef>
#include <cstdint>
#include <string_view>

#include "gtest/gtest.h"
#include "lab/programs/dns.h"
#include "lab/programs/programs.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::programs {
namespace {

TEST(SwarmOfProgramsTest, TheDefaultSwarmGivesEachOfTheirCheckersCases) {
  sim::PlanOptions plans;
  sim::RunOptions options;
  UsePrograms(plans, options);
  sim::Cases cases;
  for (uint64_t seed = 0; seed < 500; ++seed) {
    const v1::Plan plan = sim::MakePlan(seed, plans).value();
    if (plan.program_size() == 0) continue;
    const sim::RunResult result = sim::RunPlan(plan, options);
    EXPECT_EQ(result.verdict, sim::Verdict::kOk) << "seed " << seed;
    cases.Add(result.cases);
  }
  for (size_t i = 0; i < sim::kCheckerCount; ++i) {
    const std::string_view id = sim::kCheckers[i].id;
    const std::string_view group = id.substr(0, id.find('.'));
    const bool theirs = group == "name" || group == "library" || group == "mirror" || (group == "dns" && HasDns());
    EXPECT_GE(cases.judged[i], theirs ? 1U : 0U) << id;
  }
}

}  // namespace
}  // namespace bramah::programs
