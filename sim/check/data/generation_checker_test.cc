#include "sim/check/data/generation_checker.h"

#include <gtest/gtest.h>

#include "core/cell/testing/test_cell.h"

namespace bramah::sim {
namespace {

// Creates /f in `cell`, and shows that to the checker.
void CreateWatchedFile(cell::TestCell& cell, GenerationChecker& checker) {
  cell.Apply(cell::SetFeatures(v1::FEATURE_PATHS | v1::FEATURE_GENERATIONS));
  const v1::Command create = cell::SetAt(cell.Session(), 1, "/f", "x", v1::OPEN_MAY_CREATE);
  ASSERT_EQ(cell.Do(create), v1::OK);
  checker.AfterEntry(0, create, cell.cell());
}

TEST(GenerationCheckerTest, ANewNodeMayNotRepeatAGenerationOfItsPath) {
  Reporter reporter;
  GenerationChecker checker(&reporter);
  cell::TestCell cell;
  CreateWatchedFile(cell, checker);
  ASSERT_EQ(cell.Do(cell::DeleteAt(cell.Session(), 1, "/f")), v1::OK);
  CreateWatchedFile(cell, checker);
  EXPECT_FALSE(reporter.first().has_value());

  cell::TestCell forgetful;  // It has not seen the removal.
  CreateWatchedFile(forgetful, checker);
  EXPECT_EQ(reporter.first().value_or(Violation()).checker, "cell.generation");
}

}  // namespace
}  // namespace bramah::sim
