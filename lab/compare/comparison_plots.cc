#include "lab/compare/comparison_plots.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "lab/campaign/figures.h"
#include "lab/compare/variant_grid.h"

namespace bramah::lab {
namespace {

using nlohmann::ordered_json;

std::string TitleWithUnit(const std::string& name, const std::string& unit) {
  return unit.empty() ? name : absl::StrCat(name, " (", unit, ")");
}

std::string TitleOfFigure(const ordered_json& figure) { return TitleWithUnit(figure["label"], figure["unit"]); }

// Returns the sentences that say which runs a plot shows, and which part of them.
std::vector<std::string> PlotCaption(const ordered_json& report, bool whole_run) {
  const std::string period = whole_run ? "over the whole of each run" : report["period"]["text"].get<std::string>();
  std::vector<std::string> caption = {absl::StrCat("Measured ", period, "."),
                                      absl::StrCat("Each variant has ", CountWithNoun(report["pairs"], "seed"), ".")};
  if (!report["violations"].empty()) caption.back() += " Some runs have a violation.";
  return caption;
}

// Returns a series without points for each variant. With two dimensions, the first chooses the colour and the second the pattern.
std::vector<PlotSeries> SeriesOfVariants(const ordered_json& report, const VariantGrid& grid) {
  std::vector<PlotSeries> series(report["variants"].size());
  for (size_t row = 0; row < grid.rows.size(); ++row) {
    for (size_t column = 0; column < grid.columns.size(); ++column) {
      const std::optional<size_t> variant = grid.rows[row].variants[column];
      if (!variant.has_value()) continue;
      series[*variant] = {report["variants"][*variant]["name"], column, grid.rows.size() > 1 ? row : column};
    }
  }
  return series;
}

void DropEmptySeries(Plot& plot) {
  std::erase_if(plot.series, [](const PlotSeries& series) { return series.points.empty(); });
}

// A logarithmic axis has no place for the latency 0 of cache hits, so those and the first 1 % of a curve lie at its left edge.
PlotAxis AxisOfDistribution(const std::string& title, const std::vector<PlotSeries>& curves) {
  std::vector<double> times;
  for (const PlotSeries& curve : curves) {
    for (const PlotPoint& point : curve.points) {
      if (point.x.value > 0 && point.y.value > 1) times.push_back(point.x.value);
    }
  }
  if (times.empty()) return LinearAxis(title, times);
  // The margin keeps the first step of a curve off the y axis.
  times.push_back(0.9 * *absl::c_min_element(times));
  return LogarithmicAxis(title, times);
}

std::optional<PlotValue> PlotValueOf(const ordered_json& figure, size_t variant) {
  if (figure["values"][variant].is_null()) return std::nullopt;
  PlotValue value{figure["values"][variant].get<double>()};
  const ordered_json& interval = figure["intervals"][variant];
  if (!interval.is_null()) value.interval = Interval{interval["low"], interval["high"]};
  return value;
}

// Returns an axis for one `coordinate` of all points and their intervals. The axis stays linear if a point is not positive.
PlotAxis AxisOfPoints(const std::string& title, const Plot& plot, PlotValue PlotPoint::*coordinate, bool wants_logarithm) {
  std::vector<double> values;
  bool are_positive = true;
  for (const PlotSeries& series : plot.series) {
    for (const PlotPoint& point : series.points) {
      const PlotValue& value = point.*coordinate;
      are_positive = are_positive && value.value > 0;
      values.push_back(value.value);
      if (value.interval.has_value()) values.insert(values.end(), {value.interval->low, value.interval->high});
    }
  }
  return wants_logarithm && are_positive ? LogarithmicAxis(title, values) : LinearAxis(title, values);
}

bool HasIntervalBars(const Plot& plot) {
  const auto has_bar = [](const PlotPoint& point) { return point.x.interval.has_value() || point.y.interval.has_value(); };
  return absl::c_any_of(plot.series, [&](const PlotSeries& series) { return absl::c_any_of(series.points, has_bar); });
}

// Makes the plots of the figures of one comparison.
class FigurePlotter {
 public:
  // REQUIRES: the arguments outlive the plotter.
  FigurePlotter(const FigureOptions& options, const ordered_json& report)
      : options_(options), report_(report), grid_(GridOfVariants(report["variants"])) {}

  // Returns nothing if the plot would have no point.
  std::optional<Plot> PlotOf(const ordered_json& figure) const {
    const ordered_json* const x_figure = XFigureFor(figure);
    Plot plot{.id = figure["id"],
              .title = TitleOfFigure(figure),
              .form = grid_.is_numeric ? Plot::Form::kLines : Plot::Form::kMarkers,
              .series = SeriesOf(figure, x_figure),
              .caption = PlotCaption(report_, figure["whole_run"])};
    DropEmptySeries(plot);
    if (plot.series.empty()) return std::nullopt;
    plot.x = x_figure == nullptr ? AxisOfColumns() : AxisOfPoints(TitleOfFigure(*x_figure), plot, &PlotPoint::x, options_.log_x);
    plot.y = AxisOfPoints(plot.title, plot, &PlotPoint::y, options_.log_y);
    if (HasIntervalBars(plot)) plot.caption.back() += " Bars are 95 % intervals.";
    return plot;
  }

 private:
  // Returns the figure of --x, or null if the x axis has the first dimension. That is also so in the plot of that figure itself,
  // and if no variant has it.
  const ordered_json* XFigureFor(const ordered_json& figure) const {
    if (figure["id"] == options_.x) return nullptr;
    for (const ordered_json& other : report_["figures"]) {
      const bool has_value = absl::c_any_of(other["values"], [](const ordered_json& value) { return !value.is_null(); });
      if (other["id"] == options_.x && has_value) return &other;
    }
    return nullptr;
  }

  // Returns the place of a variant on the axis of the first dimension. The rows of one name stand side by side, so that their
  // markers and bars do not hide each other.
  PlotValue PlaceOf(size_t row, size_t column) const {
    if (grid_.is_numeric) return {grid_.columns[column].number};
    constexpr double kRowsWidth = 0.4;
    const double share = (static_cast<double>(row) + 0.5) / static_cast<double>(grid_.rows.size());
    return {static_cast<double>(column) + kRowsWidth * (share - 0.5)};
  }

  // Each row of the grid is a series. But if neither the axis nor a line tells the columns apart, each variant is one.
  std::vector<PlotSeries> SeriesOf(const ordered_json& figure, const ordered_json* x_figure) const {
    const bool by_variant = x_figure != nullptr && !grid_.is_numeric;
    std::vector<PlotSeries> series = by_variant ? SeriesOfVariants(report_, grid_) : std::vector<PlotSeries>();
    for (size_t row = 0; row < grid_.rows.size(); ++row) {
      if (!by_variant) series.push_back({grid_.rows[row].label, row, row});
      for (size_t column = 0; column < grid_.columns.size(); ++column) {
        const std::optional<size_t> variant = grid_.rows[row].variants[column];
        if (!variant.has_value()) continue;
        const std::optional<PlotValue> x = x_figure == nullptr ? PlaceOf(row, column) : PlotValueOf(*x_figure, *variant);
        const std::optional<PlotValue> y = PlotValueOf(figure, *variant);
        if (x.has_value() && y.has_value()) series[by_variant ? *variant : row].points.push_back({*x, *y});
      }
    }
    return series;
  }

  PlotAxis AxisOfColumns() const {
    std::vector<std::string> names;
    std::vector<double> numbers;
    for (const VariantGrid::Column& column : grid_.columns) {
      names.push_back(column.text);
      numbers.push_back(column.number);
    }
    if (!grid_.is_numeric) return AxisOfNames(grid_.name, names);
    const std::string title = TitleWithUnit(grid_.name, grid_.unit);
    return options_.log_x && numbers.front() > 0 ? LogarithmicAxis(title, numbers) : AxisOfSettings(title, numbers);
  }

  const FigureOptions& options_;
  const ordered_json& report_;
  const VariantGrid grid_;
};

}  // namespace

std::vector<Plot> DistributionPlots(const nlohmann::ordered_json& report) {
  const VariantGrid grid = GridOfVariants(report["variants"]);
  std::vector<Plot> plots;
  for (const ordered_json& distribution : report["distributions"]) {
    const std::string label = distribution["label"];
    Plot plot{.id = distribution["id"].get<std::string>() + "_cumulative",
              .title = label + ", cumulative",
              .form = Plot::Form::kStairs,
              .y = LinearAxis("cumulative share (%)", {100}),
              .series = SeriesOfVariants(report, grid),
              .caption = PlotCaption(report, /*whole_run=*/false)};
    for (size_t variant = 0; variant < plot.series.size(); ++variant) {
      for (const ordered_json& point : distribution["curves"][variant]) {
        plot.series[variant].points.push_back({{point[0].get<double>()}, {100 * point[1].get<double>()}});
      }
    }
    DropEmptySeries(plot);
    plot.x = AxisOfDistribution(TitleWithUnit(label, "ms"), plot.series);
    if (!plot.series.empty()) plots.push_back(std::move(plot));
  }
  return plots;
}

std::vector<Plot> FigurePlots(const FigureOptions& options, const nlohmann::ordered_json& report) {
  const FigurePlotter plotter(options, report);
  std::vector<Plot> plots;
  for (const ordered_json& figure : report["figures"]) {
    if (figure["of_kind"] == true || !figure.value("region", std::string()).empty()) continue;
    if (std::optional<Plot> plot = plotter.PlotOf(figure)) plots.push_back(std::move(*plot));
  }
  return plots;
}

}  // namespace bramah::lab
