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
#include <map>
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
    const testing::TestPartResult& part = parts.GetTestPartResult(i);
    if (part.failed()) failure = "line " + std::to_string(part.line_number()) + ": " + part.summary();
  }
  return failure;
}

// Returns the number at the start of $BRAMAH_PROPERTY_SEED, or 0.
inline uint64_t PropertySeed() {
  const char* const text = std::getenv("BRAMAH_PROPERTY_SEED");
  if (text == nullptr) return 0;
  char* rest = nullptr;
  const uint64_t seed = std::strtoull(text, &rest, 0);
  if (*rest != 0) std::fprintf(stderr, "warning: BRAMAH_PROPERTY_SEED is not a number; using %s\n", std::to_string(seed).c_str());
  return seed;
}

// Returns "SUITE.TEST" of the running test, or `otherwise`.
inline std::string NameOfTest(const char* otherwise) {
  const testing::TestInfo* const test = testing::UnitTest::GetInstance()->current_test_info();
  return test == nullptr ? otherwise : std::string(test->test_suite_name()) + "." + test->name();
}

// As ShrinkAndSave, with file names that no earlier failure of this process has.
inline std::string SaveFailureOfTest(const FaultPlan& plan, const Property& property) {
  std::string stem = NameOfTest("property");
  std::replace(stem.begin(), stem.end(), '/', '_');
  static std::map<std::string, int> failures;
  if (const int number = ++failures[stem]; number > 1) stem += "." + std::to_string(number);
  if (const char* const folder = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR")) stem = folder + ("/" + stem);
  return ShrinkAndSave(plan, property, stem, NameOfTest("*"));
}

}  // namespace internal

// Checks `property` on `count` plans. Its function may also fail by RC_ASSERT, EXPECT_* or an exception. Every run of the test
// uses the same plans; set $BRAMAH_PROPERTY_SEED to get others, or $BRAMAH_PROPERTY_PLAN to check only the plan in that file.
// Beside the latter, $BRAMAH_PROPERTY_REPLAY holds options of `bramah sim replay` for that plan. A failure is saved as
// SUITE.TEST.plan and .html, in $TEST_UNDECLARED_OUTPUTS_DIR or else the working directory. A success prints to standard error
// what was injected.
inline testing::AssertionResult ForAll(const rc::Gen<FaultPlan>& plans, const Property& property, int count = 100) {
  Property guarded = property;
  if (property.check) guarded.check = [&](const RunHistory& run) { return internal::FailureOfCheck(property.check, run); };
  const uint64_t seed = internal::PropertySeed();
  rc::Random random(seed);
  if (const char* const file = std::getenv("BRAMAH_PROPERTY_PLAN"); file != nullptr && *file != 0) {
    std::fprintf(stderr, "checking only %s, because BRAMAH_PROPERTY_PLAN is set\n", file);
    const FaultPlan plan = plans(random, rc::kNominalSize).value().WithFile(file);
    if (const char* const options = std::getenv("BRAMAH_PROPERTY_REPLAY")) {
      const int code = ReplayProperty(plan, guarded, file, options, internal::NameOfTest("*"));
      return testing::AssertionResult(code == 0) << "the replay of " << file << " ends with exit code " << code;
    }
    const std::string failure = CheckProperty(plan, guarded);
    return testing::AssertionResult(failure.empty()) << file << ": " << failure;
  }
  if (count < 1) std::fprintf(stderr, "warning: ForAll checks no plan; pass a count of at least 1\n");
  Injected injected;
  for (int i = 1; i <= count; ++i) {
    if (i % 25 == 0 && i < count) std::fprintf(stderr, "plan %d of %d\n", i, count);
    const FaultPlan plan = plans(random.split(), rc::kNominalSize).value();
    const std::string failure = CheckProperty(plan, guarded, injected);
    if (failure.empty()) continue;
    // Shrinking may be interrupted, or may not repeat the failure.
    std::fprintf(stderr, "plan %d of seed %s: %s\n", i, std::to_string(seed).c_str(), failure.c_str());
    return testing::AssertionFailure() << "plan " << i << " of " << count << " fails\n"
                                       << internal::SaveFailureOfTest(plan, guarded);
  }
  std::fprintf(stderr, "%s\n", injected.Text().c_str());
  return testing::AssertionSuccess() << injected.Text();
}

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_PROPERTIES_H_
