#include "lab/compare/plot_axis.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "gtest/gtest.h"

namespace bramah::lab {
namespace {

using TickCases = std::vector<std::pair<std::vector<double>, std::string>>;

std::string LabelsOfTicks(const PlotAxis& axis) {
  return absl::StrJoin(axis.ticks, " ", [](std::string* out, const PlotAxis::Tick& tick) { *out += tick.label; });
}

TEST(PlotAxisTest, ALinearAxisHasRoundTicksFromZero) {
  for (const auto& [values, labels] : TickCases{{{}, "0 0.2 0.4 0.6 0.8 1"},
                                                {{0.1 + 0.2}, "0 0.05 0.1 0.15 0.2 0.25 0.3"},
                                                {{64, 153}, "0 50 100 150 200"},
                                                {{-3, 8}, "-4 -2 0 2 4 6 8"},
                                                {{1.2e6}, "0 200k 400k 600k 800k 1M 1.2M"}}) {
    EXPECT_EQ(LabelsOfTicks(LinearAxis("", values)), labels);
  }
}

TEST(PlotAxisTest, ALogarithmicAxisEnclosesThePositiveValues) {
  for (const auto& [values, labels] : TickCases{{{1}, "1 2"},
                                                {{0, 0.3, 7}, "0.2 0.5 1 2 5 10"},
                                                {{0.001, 1000}, "0.001 0.01 0.1 1 10 100 1000"},
                                                {{0.01, 1e12}, "0.001 0.1 10 1k 100k 10M 1G 100G 10T"}}) {
    EXPECT_EQ(LabelsOfTicks(LogarithmicAxis("", values)), labels);
  }
  const PlotAxis axis = LogarithmicAxis("time", {1, 100});
  EXPECT_EQ(axis.title, "time, log scale");
  EXPECT_DOUBLE_EQ(axis.ShareOf(10), 0.5);
  EXPECT_EQ(axis.ShareOf(0), 0);
}

TEST(PlotAxisTest, SettingsAreTheTicksIfTheirLabelsHaveRoom) {
  for (const auto& [values, labels] :
       TickCases{{{3, 5, 7}, "3 5 7"}, {{1, 2, 100}, "0 20 40 60 80 100"}, {{4, 4}, "0 1 2 3 4"}}) {
    EXPECT_EQ(LabelsOfTicks(AxisOfSettings("", values)), labels);
  }
}

}  // namespace
}  // namespace bramah::lab
