// Property-based fault injection with rapidcheck and GoogleTest. A generator draws whole plans; ForAll runs them, and shrinks and
// saves the first that fails:
//
//   TEST(Locks, SurviveCrashesAndPartitions) {
//     EXPECT_TRUE(bramah::ForAll(bramah::FaultPlans({.faults = {Faults::kCrashes, Faults::kPartitions}}), {}));
//   }
//
// Link with the simulation library, rapidcheck and GoogleTest.
#ifndef BRAMAH_BRAMAH_PROPERTIES_H_
#define BRAMAH_BRAMAH_PROPERTIES_H_

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <ostream>
#include <string>

#include "bramah/fault_plans.h"

namespace bramah {

// Returns a generator of plans, which composes with others through rc::gen::oneOf or rc::gen::mapcat, for example. The simulator
// shrinks its values; rapidcheck does not.
inline rc::Gen<FaultPlan> FaultPlans(const PlanShape& shape = {}) {
  const rc::Gen<uint64_t> seeds = rc::gen::noShrink(rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<uint64_t>()));
  return rc::gen::map(seeds, [shape](uint64_t seed) { return FaultPlan::Generate(seed, shape); });
}

// Prints a plan for rapidcheck.
inline void showValue(const FaultPlan& plan, std::ostream& out) { out << plan.text(); }

namespace internal {

// Returns what `check` returns, or else the text of its first failed assertion or of its exception.
inline std::string FailureOfCheck(const decltype(Property::check)& check, const RunHistory& run) {
  testing::TestPartResultArray parts;
  std::string failure;
  try {
    const testing::ScopedFakeTestPartResultReporter intercept(&parts);
    failure = check(run);
  } catch (const rc::detail::CaseResult& result) {
    if (result.type == rc::detail::CaseResult::Type::Failure) failure = result.description;
    // Otherwise a property that discards every plan would pass.
    if (result.type == rc::detail::CaseResult::Type::Discard) failure = "ForAll cannot discard a plan; replace RC_PRE by an if";
  } catch (const std::exception& error) {
    failure = std::string("the property threw: ") + error.what();
  } catch (...) {
    failure = "the property threw an exception";
  }
  for (int i = 0; i < parts.size() && failure.empty(); ++i) {
    if (parts.GetTestPartResult(i).failed()) failure = parts.GetTestPartResult(i).summary();
  }
  return failure;
}

}  // namespace internal

// Checks `property` on `count` plans. Its function may also fail by RC_ASSERT, EXPECT_* or an exception. Every run of the test
// uses the same plans; set $BRAMAH_PROPERTY_SEED to get others, or $BRAMAH_PROPERTY_PLAN to check only the plan in that file. A
// failure is saved as SUITE.TEST.plan and .html, in $TEST_UNDECLARED_OUTPUTS_DIR or else the working directory.
inline testing::AssertionResult ForAll(const rc::Gen<FaultPlan>& plans, const Property& property, int count = 100) {
  Property guarded = property;
  if (property.check) guarded.check = [&](const RunHistory& run) { return internal::FailureOfCheck(property.check, run); };
  const char* const seed = std::getenv("BRAMAH_PROPERTY_SEED");
  rc::Random random(seed == nullptr ? 0 : std::strtoull(seed, nullptr, 0));
  if (const char* const file = std::getenv("BRAMAH_PROPERTY_PLAN"); file != nullptr && *file != 0) {
    const std::string failure = CheckProperty(plans(random, rc::kNominalSize).value().WithFile(file), guarded);
    return testing::AssertionResult(failure.empty()) << file << ": " << failure;
  }
  for (int i = 1; i <= count; ++i) {
    if (i % 100 == 0 && i < count) std::fprintf(stderr, "plan %d of %d\n", i, count);
    const FaultPlan plan = plans(random.split(), rc::kNominalSize).value();
    if (CheckProperty(plan, guarded).empty()) continue;
    const testing::TestInfo* const test = testing::UnitTest::GetInstance()->current_test_info();
    std::string name = test == nullptr ? "property" : std::string(test->test_suite_name()) + "." + test->name();
    std::replace(name.begin(), name.end(), '/', '_');
    const char* const folder = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR");
    const std::string stem = folder == nullptr ? name : folder + ("/" + name);
    return testing::AssertionFailure() << "plan " << i << " of " << count << " fails\n"
                                       << ShrinkAndSave(plan, guarded, stem)
                                       << "\nto check a saved plan again, run this test with BRAMAH_PROPERTY_PLAN=FILE";
  }
  return testing::AssertionSuccess();
}

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_PROPERTIES_H_
