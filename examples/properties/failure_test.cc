// What a user gets when a property does not hold.
#include <gmock/gmock.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>

#include "bramah/properties.h"

namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

std::string SavedFile(const std::string& name) {
  const char* const folder = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR");
  std::ifstream file(folder == nullptr ? name : folder + ("/" + name));
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

TEST(Failure, IsShrunkAndSavedWithItsPage) {
  const auto nobody_locks = [](const bramah::RunHistory& run) { return run.holds.empty() ? "" : "a lock is held"; };
  const bramah::PlanShape shape{.faults = {bramah::Faults::kCrashes}, .duration = absl::Seconds(5)};
  const testing::AssertionResult result = bramah::ForAll(bramah::FaultPlans(shape), {nobody_locks});
  ASSERT_FALSE(result);
  EXPECT_THAT(result.message(), ContainsRegex("a lock is held\nthe plan was shrunk from [0-9]+ to [1-3] items"));
  EXPECT_THAT(SavedFile("Failure.IsShrunkAndSavedWithItsPage.plan"), HasSubstr("LOCK"));
  EXPECT_THAT(SavedFile("Failure.IsShrunkAndSavedWithItsPage.html"), HasSubstr("<!DOCTYPE html>"));
}

TEST(Failure, OfAServiceIsFoundToo) {
  int starts = 0;
  const auto start = [&starts](bramah::SimulatedHost& host) {
    if (++starts > 2) host.Broken("a process has started twice");
    return std::make_unique<bramah::SimulatedProcess>();
  };
  const bramah::SimulatedService service{.processes = 2, .start = start, .begin = [&starts] { starts = 0; }};
  const auto with = [&service](bramah::Faults faults) { return bramah::FaultPlans({.faults = {faults}, .service = &service}); };
  EXPECT_TRUE(bramah::ForAll(with(bramah::Faults::kPartitions), {}, 5));
  EXPECT_THAT(bramah::ForAll(with(bramah::Faults::kCrashes), {}).message(),
              HasSubstr("service.promise: a process has started twice"));
}

TEST(Failure, ComesOfAShapeOrACheckerThatDoesNotExist) {
  EXPECT_THAT(bramah::ForAll(bramah::FaultPlans({.profile = "none"}), {}).message(), HasSubstr("unknown profile"));
  EXPECT_THAT(bramah::ForAll(bramah::FaultPlans({.replicas = -1}), {}).message(), HasSubstr("replicas"));
  EXPECT_THAT(bramah::ForAll(bramah::FaultPlans(), {.checkers = {{"lock.none"}}}).message(), HasSubstr("unknown checker"));
}

}  // namespace
