#include "lab/compare/figure_options.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <regex>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/wire/utf8.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/compare/comparison.h"
#include "lab/compare/comparison_plots.h"
#include "lab/compare/table.h"

namespace bramah::lab {
namespace {

using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

TEST(FigureOptionsTest, ABadValueIsRefusedWithItsRangeOrTheNearestName) {
  std::vector<std::pair<FigureOptions, std::string>> cases = {
      {{.percentiles = ""}, "0 numbers, not 1 to 20"},
      {{.percentiles = "1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21"}, "21 numbers, not 1 to 20"},
      {{.x = "calls_per_sec"}, "the nearest is 'calls_per_second'"},
      {{.x = "write_p90_ms"}, "the nearest is 'write_p99_ms'"},
      {{.svg = "-"}, "name a directory"},
      {{.svg = "/dev/null/plots"}, "/dev/null is no directory"}};
  for (const std::string bad : {"0", "100.1", "-5", "nan", "1e1", "p99", "99.9999", "9.9.9", "."}) {
    cases.push_back({{.percentiles = "50," + bad}, "'" + bad + "' is not a number from 0.001 to 100"});
  }
  for (const auto& [options, expected] : cases) {
    const Failure failure = CheckFigureOptions(options).value_or(Failure());
    EXPECT_THAT(failure.cause + "; " + failure.remedy, HasSubstr(expected));
  }
  EXPECT_FALSE(CheckFigureOptions({.percentiles = "0.001, 90,100", .x = "write_p90_ms", .svg = "new/plots"}).has_value());
}

class ComparedDimensionsTest : public testing::Test {
 protected:
  static Coordinate Number(const std::string& name, int number) { return {name, absl::StrCat(number), number}; }

  // Adds a variant with 10 seeds of 2 s. Seed i has `rate` + i successful calls per second, and one write of `latency`.
  void AddVariant(const std::vector<Coordinate>& coordinates, uint64_t rate, Duration latency) {
    Variant& variant = variants_.emplace_back(Variant{.name = absl::StrCat("v", variants_.size()), .coordinates = coordinates});
    for (uint64_t seed = 0; seed < 10; ++seed) {
      SeedResult result{seed, "", {}, /*schedule=*/1};
      result.run.events = 1;
      result.run.measures.counts = {{"calls_succeeded", 2 * (rate + seed)},
                                    {"measured_since_ns", kSecond},
                                    {"measured_until_ns", 3 * kSecond},
                                    {"measured_ns", 2 * kSecond}};
      result.run.measures.times["write"].Add(static_cast<uint64_t>(latency));
      variant.Keep(result);
      variant.tally.Add(result);
    }
  }

  // A write takes a millisecond for each replica and each 100 calls per second.
  void AddGrid(const std::vector<int>& rates, const std::vector<int>& sizes) {
    for (const int rate : rates) {
      for (const int replicas : sizes) {
        AddVariant({Number("rate", rate), Number("replicas", replicas)}, rate, replicas * rate * kMillisecond / 100);
      }
    }
  }

  nlohmann::ordered_json Report() const { return Comparison(variants_, options_).Json(); }

  nlohmann::ordered_json FigureJson(const std::string& id) const {
    const nlohmann::ordered_json report = Report();
    for (const nlohmann::ordered_json& figure : report["figures"]) {
      if (figure["id"] == id) return figure;
    }
    return nullptr;
  }

  Plot PlotOf(const std::string& id) const {
    for (const Plot& plot : FigurePlots(options_, Report())) {
      if (plot.id == id) return plot;
    }
    return {};
  }

  static std::vector<double> ValuesAlong(const PlotSeries& series, PlotValue PlotPoint::*coordinate) {
    std::vector<double> values;
    for (const PlotPoint& point : series.points) values.push_back((point.*coordinate).value);
    return values;
  }

  std::vector<Variant> variants_;
  FigureOptions options_;
};

TEST_F(ComparedDimensionsTest, TheChosenPercentilesBecomeFigures) {
  AddGrid({100}, {3, 5});
  options_.percentiles = "99.9,100,50,90,50.0";
  const nlohmann::ordered_json report = Report();
  std::string ids;
  for (const nlohmann::ordered_json& figure : report["figures"]) absl::StrAppend(&ids, figure["id"].get<std::string>(), " ");
  EXPECT_THAT(ids, HasSubstr(" outage_median_ms outage_p90_ms outage_p99_9_ms outage_max_ms read_median_ms read_p90_ms "));
  EXPECT_EQ(FigureJson("write_p99_9_ms")["label"], "write latency, p99.9");
  EXPECT_EQ(FigureJson("write_max_ms")["values"][1], 5);
}

TEST_F(ComparedDimensionsTest, EachVariantHasItsOwnInterval) {
  AddGrid({100, 200}, {3});
  const nlohmann::ordered_json figure = FigureJson("calls_per_second");
  EXPECT_DOUBLE_EQ(figure["values"][1].get<double>(), 204.5);
  // The standard error of the mean of 0 to 9 is 0.91.
  EXPECT_NEAR(figure["intervals"][0]["low"].get<double>(), 102.7, 0.2);
  EXPECT_NEAR(figure["intervals"][1]["high"].get<double>(), 206.3, 0.2);
  EXPECT_NEAR(figure["differences"][0]["low"].get<double>(), 100, 1e-9);
}

TEST_F(ComparedDimensionsTest, AVariantDiffersFromItsBaseInOneDimension) {
  AddGrid({100, 200}, {3, 5});
  const nlohmann::ordered_json report = Report();
  std::vector<size_t> bases;
  for (const nlohmann::ordered_json& variant : report["variants"]) bases.push_back(variant["base"]);
  EXPECT_THAT(bases, ElementsAre(0, 0, 0, 2));
  EXPECT_EQ(FigureJson("write_p99_ms")["differences"][2]["value"], 4);
  EXPECT_THAT(ComparisonText(report, /*with_kinds=*/false), HasSubstr("write latency, p99 (ms)\n"
                                                                      "  rate         100        200\n"
                                                                      "  replicas=3  3.00       6.00\n"
                                                                      "  replicas=5  5.00 +67%  10.0 +67%\n"));
}

TEST_F(ComparedDimensionsTest, AWideTableContinuesBelow) {
  AddGrid({100, 200, 300, 400, 500, 600, 700, 800, 900, 1000, 1100, 1200}, {3, 7});
  const std::string text = ComparisonText(Report(), /*with_kinds=*/false);
  EXPECT_THAT(text, ContainsRegex("\n  rate +1000 +1100 +1200\n  replicas=3 +30.0 +33.0 +36.0\n"));
  const std::vector<std::string> lines = absl::StrSplit(text, '\n');
  EXPECT_THAT(lines, testing::Each(testing::SizeIs(testing::Le(130))));
}

TEST_F(ComparedDimensionsTest, TheCsvFileEndsWithThePeriodAndTheDimensions) {
  AddVariant({{"delay", "1.5s", 1500, "ms"}, {"=master", "@r1"}}, 100, kSecond);
  AddVariant({}, 100, kSecond);
  const std::vector<std::string> lines = absl::StrSplit(Comparison(variants_).Csv(), '\n');
  EXPECT_THAT(lines[0],
              testing::EndsWith(
                  R"(syncs_per_call,calls_per_second,failed_calls_per_second,read_mean_ms,write_mean_ms,grant_mean_ms,)"
                  R"(measured_since_seconds,measured_until_seconds,"delay_ms","'=master")"));
  EXPECT_THAT(lines[1], testing::EndsWith(R"(,100,0,,,,1,3,1500,"'@r1")"));
  EXPECT_THAT(lines[2], testing::EndsWith(",100,0,,,,1,3,,"));
}

TEST_F(ComparedDimensionsTest, NumbersLieOnANumericAxisInTheirOrder) {
  for (const int timeout : {1000, 300, 400}) AddVariant({{"timeout", absl::StrCat(timeout, "ms"), timeout, "ms"}}, 1, kSecond);
  const std::string svg = SvgDocument(DrawPlot(PlotOf("write_p99_ms")));
  const std::regex circle("<circle cx=\"([0-9.]+)\"");
  std::vector<double> places;
  for (std::sregex_iterator at(svg.begin(), svg.end(), circle), end; at != end; ++at) places.push_back(std::stod((*at)[1]));
  ASSERT_EQ(places.size(), 3U);
  EXPECT_NEAR((places[1] - places[0]) / (places[2] - places[0]), 1.0 / 7, 0.001);
  for (const char* text : {">timeout (ms)<", ">write latency, p99 (ms)<", ">Measured from 1s to 3s of simulated time.<",
                           "class=\"interval\"", "stroke-dasharray"}) {
    EXPECT_THAT(svg, HasSubstr(text));
  }
}

TEST_F(ComparedDimensionsTest, NoLineJoinsNames) {
  const std::vector<std::vector<Coordinate>> seconds = {
      {{"size", "large"}}, {{"size", "2ms", 2, "ms"}}, {Number("other", 2)}, {Number("size", 1)}, {}};
  for (const std::vector<Coordinate>& second : seconds) {
    variants_.clear();
    AddVariant({Number("size", 1)}, 1, kSecond);
    AddVariant(second, 1, kSecond);
    const Plot plot = PlotOf("write_p99_ms");
    EXPECT_THAT(ValuesAlong(plot.series.at(0), &PlotPoint::x), ElementsAre(0, 1));
    EXPECT_THAT(SvgDocument(DrawPlot(plot)), Not(HasSubstr("stroke-dasharray")));
  }
}

TEST_F(ComparedDimensionsTest, AFigureOnTheXAxisKeepsASeriesForEachRow) {
  AddGrid({200, 100}, {3, 5});
  options_.x = "calls_per_second";
  const Plot plot = PlotOf("write_p99_ms");
  EXPECT_EQ(plot.x.title, "successful calls per second");
  ASSERT_EQ(plot.series.size(), 2U);
  EXPECT_THAT(ValuesAlong(plot.series[1], &PlotPoint::x), ElementsAre(testing::DoubleEq(104.5), testing::DoubleEq(204.5)));
  EXPECT_THAT(ValuesAlong(plot.series[1], &PlotPoint::y), ElementsAre(5, 10));
  EXPECT_THAT(SvgDocument(DrawPlot(plot)), HasSubstr(">replicas=5<"));
  EXPECT_EQ(PlotOf("calls_per_second").x.title, "rate");
}

TEST_F(ComparedDimensionsTest, NamesGoToTheLegendIfAFigureTakesTheirAxis) {
  AddVariant({}, 100, kSecond);
  AddVariant({}, 200, kSecond);
  options_.x = "calls_per_second";
  EXPECT_EQ(PlotOf("write_p99_ms").series.at(1).label, "v1");
}

TEST_F(ComparedDimensionsTest, AFigureWithoutValuesLeavesTheXAxisToTheVariants) {
  AddGrid({100, 200}, {3});
  options_.x = "read_p99_ms";
  EXPECT_EQ(PlotOf("write_p99_ms").x.title, "rate");
  EXPECT_THAT(Report()["notes"].dump(), HasSubstr("no variant has a value of read_p99_ms"));
}

TEST_F(ComparedDimensionsTest, AnAxisIsLogarithmicOnlyIfItLosesNoPoint) {
  AddGrid({100, 200}, {3});
  options_.log_x = options_.log_y = true;
  EXPECT_TRUE(PlotOf("write_p99_ms").x.is_logarithmic && PlotOf("write_p99_ms").y.is_logarithmic);
  AddGrid({0}, {3});
  EXPECT_FALSE(PlotOf("write_p99_ms").x.is_logarithmic || PlotOf("write_p99_ms").y.is_logarithmic);
}

TEST_F(ComparedDimensionsTest, EveryNameStaysTextInEveryFile) {
  const std::string name = "<b a=\"\">&\x01\xff\xef\xbf\xbf";
  for (const std::string& x : {name, std::string(5'000, 'x')}) {
    for (const std::string& series : {name, std::string("y")}) AddVariant({{name, x}, {name, series}}, 1, kSecond);
  }
  variants_[0].name = name;
  options_.svg = testing::TempDir() + "/compared_plots/new";
  ASSERT_FALSE(WritePlots(options_, Report()).has_value());
  for (const char* id : {"write_cumulative", "write_median_ms", "calls_per_second"}) {
    std::ifstream file(options_.svg + "/" + id + ".svg");
    const std::string svg(std::istreambuf_iterator<char>(file), {});
    EXPECT_THAT(svg, HasSubstr(R"(>&lt;b a=&quot;&quot;&gt;&amp;\x01\xff\uffff<)")) << id;
    EXPECT_THAT(svg, Not(ContainsRegex("<b |\x01|x{100}"))) << id;
    EXPECT_TRUE(IsUtf8(svg)) << id;
  }
  EXPECT_FALSE(std::filesystem::exists(options_.svg + "/read_cumulative.svg"));
  std::filesystem::remove_all(testing::TempDir() + "/compared_plots");
}

}  // namespace
}  // namespace bramah::lab
