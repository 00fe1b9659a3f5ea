#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "sim/plan/families.h"
#include "sim/plan/marks.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

PlanOptions OptionsOfService(const std::string& profile) {
  PlanOptions options;
  options.service = 4;
  options.service_every = 200 * kMillisecond;
  options.service_marks = {"own"};
  options.profile = profile;
  return options;
}

// Returns in how many of 200 seeds the plan satisfies `holds`.
template <class Predicate>
int CountServicePlans(const PlanOptions& options, Predicate holds) {
  int count = 0;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
    EXPECT_TRUE(plan.ok()) << plan.status();
    if (!plan.ok()) continue;
    EXPECT_TRUE(ValidatePlan(*plan).ok() && CheckMarks(*plan, options.service_marks).ok()) << seed;
    count += holds(*plan) ? 1 : 0;
  }
  return count;
}

template <class Predicate>
int CountPlansWithServiceFault(const PlanOptions& options, Predicate holds) {
  return CountServicePlans(options, [&holds](const v1::Plan& plan) { return std::ranges::any_of(plan.fault(), holds); });
}

TEST(ServicePlanTest, AboutOneDefaultSeedInTenHasACellThatFails) {
  const auto has_large_cell = [](const v1::Plan& plan) { return plan.replicas() >= 3; };
  EXPECT_NEAR(CountServicePlans(OptionsOfService(""), has_large_cell), 20, 10);
  EXPECT_EQ(CountServicePlans(OptionsOfService("cell"), has_large_cell), 200);
  EXPECT_EQ(CountServicePlans(OptionsOfService("service"), has_large_cell), 0);
}

TEST(ServicePlanTest, FaultsWaitForHoldersAndMarksUnlessTheServiceHasSeveralCells) {
  PlanOptions options = OptionsOfService("service");
  EXPECT_GT(CountPlansWithServiceFault(options, [](const v1::Fault& fault) { return fault.on().event() == "LockHeld"; }), 100);
  EXPECT_GT(CountPlansWithServiceFault(options, [](const v1::Fault& fault) { return fault.on().mark() == "own"; }), 5);
  options.service_cells = 2;
  EXPECT_EQ(CountPlansWithServiceFault(options, [](const v1::Fault& fault) { return fault.has_on(); }), 0);
}

TEST(ServicePlanTest, OnlyItsProfileTearsAndFailsDisks) {
  const auto tears = [](const v1::Plan& plan) { return plan.disk().service_torn_ppm() > 0; };
  const auto fails = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::FAIL_SYNC; };
  EXPECT_EQ(CountServicePlans(OptionsOfService(""), tears) + CountPlansWithServiceFault(OptionsOfService("service"), fails), 0);
  EXPECT_GT(CountServicePlans(OptionsOfService("service-disks"), tears), 50);
  EXPECT_GT(CountPlansWithServiceFault(OptionsOfService("service-disks"), fails), 50);
}

TEST(ServicePlanTest, IsValidForAnyPaceDurationAndSize) {
  for (const Duration every : {20 * kMillisecond, kSecond, 3'600 * kSecond}) {
    for (const Duration duration : {kMillisecond, 5 * kSecond}) {
      PlanOptions options = OptionsOfService("service-disks");
      options.service = 1;
      options.service_every = every;
      options.duration = duration;
      EXPECT_EQ(CountServicePlans(options, [duration](const v1::Plan& plan) { return plan.duration_ns() == duration; }), 200);
    }
  }
}

TEST(ServicePlanTest, TheFamilyOfDisksKeepsThePowerFailuresOfAService) {
  int count = 0;
  for (uint64_t seed = 0; seed < 20; ++seed) {
    const v1::Plan plan = MakePlanOf(Family::kDisks, seed, OptionsOfService("service")).value();
    count += static_cast<int>(std::ranges::count(plan.fault(), v1::Fault::CRASH_MACHINE, &v1::Fault::kind));
    EXPECT_EQ(std::ranges::count(plan.fault(), v1::Fault::PAUSE, &v1::Fault::kind), 0);
  }
  EXPECT_GT(count, 0);
}

}  // namespace
}  // namespace bramah::sim
