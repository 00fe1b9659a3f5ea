#include "core/base/problem.h"

#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST(ProblemTest, JoinsItsPartsInOneLine) {
  EXPECT_EQ((Problem{"the disk is full", "free some space"}).Line(), "the disk is full; free some space");
  EXPECT_EQ((Problem{"the disk is full", ""}).Line(), "the disk is full");
}

TEST(ProblemTest, ParsedCauseEndsAtTheFirstSeparator) {
  EXPECT_EQ(Problem::FromLine("a;b is full; stop; then retry", "unused"), (Problem{"a;b is full", "stop; then retry"}));
}

TEST(ProblemTest, LineWithoutRemedyGetsTheDefault) {
  EXPECT_EQ(Problem::FromLine("full", "retry"), (Problem{"full", "retry"}));
  EXPECT_EQ(Problem::FromLine("full; ", "retry"), (Problem{"full", "retry"}));
  EXPECT_EQ(Problem::FromLine(""), Problem{});
}

}  // namespace
}  // namespace bramah
