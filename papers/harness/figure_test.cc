#include "papers/harness/figure.h"

#include <optional>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::papers {
namespace {

Figure FigureOf(double simulated, std::optional<Published> published) {
  return {"figure",
          {{.title = "panel",
            .y_label = "ms",
            .points = {{.series = "series", .x = 7, .simulated = simulated, .published = published}}}}};
}

TEST(FigureTest, AValueBeyondItsToleranceDisagreesOnEitherSide) {
  const Published published = Within(15, 200, Source::kText);
  EXPECT_THAT(Compare(FigureOf(230, published)).disagreements, testing::IsEmpty());
  EXPECT_THAT(Compare(FigureOf(170, published)).disagreements, testing::IsEmpty());
  EXPECT_THAT(Compare(FigureOf(169, published)).disagreements, testing::SizeIs(1));
  EXPECT_THAT(Compare(FigureOf(231, published)).disagreements,
              testing::ElementsAre("panel, series, 7: simulated 231, published 200 +- 30"));
}

TEST(FigureTest, AValueWithoutAToleranceIsNotCountedAsChecked) {
  EXPECT_EQ(Compare(FigureOf(1, Published{200})).checked, 0);
  EXPECT_EQ(Compare(FigureOf(1, std::nullopt)).checked, 0);
}

TEST(FigureTest, AFittedValueCanDisagreeButIsNotCountedAsChecked) {
  const Published fitted = Fitted(Within(15, 200, Source::kText));
  EXPECT_EQ(Compare(FigureOf(200, fitted)).checked, 0);
  EXPECT_TRUE(Compare(FigureOf(200, fitted)).checks.at("panel"));
  EXPECT_FALSE(Compare(FigureOf(300, fitted)).checks.at("panel"));
}

TEST(FigureTest, AClaimThatDoesNotHoldDisagrees) {
  EXPECT_THAT(Compare({"figure", {}, {{"true", true}, {"false", false}}}).disagreements,
              testing::ElementsAre("does not hold: false"));
}

TEST(FigureTest, PercentilesAreByNearestRank) {
  EXPECT_EQ(Percentile({4, 1, 3, 2}, 50), 2);
  EXPECT_EQ(Percentile({4, 1, 3, 2}, 51), 3);
  EXPECT_EQ(Percentile({4, 1, 3, 2}, 99.9), 4);
  EXPECT_EQ(Percentile({4}, 10), 4);
}

}  // namespace
}  // namespace bramah::papers
