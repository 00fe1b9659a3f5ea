#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "sim/check/excuses.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

class KeptExcuse : public testing::TestWithParam<size_t> {};

TEST_P(KeptExcuse, IsNeededByItsPlan) {
  const std::string id(KnownExcuses()[GetParam()].id);
  std::stringstream text;
  text << std::ifstream("testdata/excuses/" + id + ".plan").rdbuf();
  const auto plan = ParsePlan(text.str());
  ASSERT_TRUE(plan.ok()) << id << ": " << plan.status();
  const RunResult excused = RunPlan(*plan);
  EXPECT_EQ(excused.verdict, Verdict::kOk) << id;
  EXPECT_GT(excused.excused.counts[GetParam()].uses, 0U) << id;

  RunOptions options;
  options.refused_excuses = {id};
  const RunResult refused = RunPlan(*plan, options);
  ASSERT_EQ(refused.verdict, Verdict::kViolation) << id;
  EXPECT_EQ(refused.violations.at(0).checker, plan->expect_checker()) << id;
}

INSTANTIATE_TEST_SUITE_P(Testdata, KeptExcuse, testing::Range(size_t{0}, kExcuseCount));

}  // namespace
}  // namespace bramah::sim
