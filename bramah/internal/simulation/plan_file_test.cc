#include "bramah/internal/simulation/plan_file.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(PlanFileTest, ReadsDurationsWithUnits) {
  const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(R"(
      duration: 1m30s replicas: 3 clients: 1 comment: "at: 5s"  # for: ever
      knobs { lease_ns: "6s" grace_ns: 7000000000 }
      fault { kind: PAUSE process: "master" at: "1.5 s" for:250ms })");
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ(plan->duration_ns(), 90 * kSecond);
  EXPECT_EQ(plan->knobs().lease_ns(), 6 * kSecond);
  EXPECT_EQ(plan->knobs().grace_ns(), 7 * kSecond);
  EXPECT_EQ(plan->fault(0).at_ns(), 1'500 * kMillisecond);
  EXPECT_EQ(plan->fault(0).for_ns(), 250 * kMillisecond);
  EXPECT_EQ(plan->comment(), "at: 5s");
}

TEST(PlanFileTest, OnlyAPlanWithoutAVersionGetsDelays) {
  EXPECT_GT(ParseWrittenPlan("replicas: 3")->network().delay_min_ns(), 0);
  EXPECT_FALSE(ParseWrittenPlan("version: 1 replicas: 3")->has_network());
}

TEST(PlanFileTest, ASavedPlanKeepsItsSettings) {
  const std::string saved = "version: 1 replicas: 3";
  EXPECT_EQ(ParseWrittenPlan(saved)->SerializeAsString(), sim::ParsePlan(saved)->SerializeAsString());
}

TEST(PlanFileTest, NamesTheLineOfADurationWithoutAUnit) {
  EXPECT_THAT(std::string(ParseWrittenPlan("replicas: 3\nduration: 5").status().message()),
              testing::StartsWith("line 2: duration: "));
}

TEST(PlanFileTest, ReadsWhatItWrites) {
  const v1::Plan plan = sim::MakePlan(7, {}).value();
  EXPECT_EQ(ParseWrittenPlan(PlanFileText(plan))->SerializeAsString(), plan.SerializeAsString());
}

TEST(PlanFileTest, TakesEveryPartOfAPlan) {
  const std::string text = "comment: 'a\\'b' duration: \"5s\" # c\nfault { at_ns: -1 for: 1\xc2\xb5s } replicas: 3";
  for (size_t begin = 0; begin < text.size(); ++begin) {
    for (size_t size = 0; begin + size <= text.size(); ++size) {
      const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(text.substr(begin, size));
      EXPECT_TRUE(plan.ok() ? plan->replicas() == 3 : !plan.status().message().empty());
    }
  }
}

}  // namespace
}  // namespace bramah::cli
