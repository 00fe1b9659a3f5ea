#include "lab/compare/plot.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bramah::lab {
namespace {

// Lengths are in pixels. At the width of a column of a paper, the labels have about 7 points.
constexpr double kPlotWidth = 480;
constexpr double kPlotAreaHeight = 240;
constexpr double kPlotMargin = 10;
constexpr double kPlotFontSize = 13;
constexpr double kPlotLineHeight = 18;
constexpr double kCaptionFontSize = 9;
constexpr double kTickLength = 4;

// People with a colour vision deficiency can tell the first colours apart. The two lists have lengths without a common divisor,
// so 42 series pass before a pair repeats.
constexpr const char* kPlotColours[] = {"#0072b2", "#d55e00", "#009e73", "#b455c8", "#c9a400", "#56b4e9", "#777777"};
constexpr struct {
  const char* dashes;
  const char* marker;  // A path that starts at the marker's centre. Empty for a circle.
} kPlotPatterns[] = {{"none", ""},
                     {"7 3", "m-3.2,-3.2h6.4v6.4h-6.4z"},
                     {"2 2.5", "m0,-4.8l4.5,8h-9z"},
                     {"8 2.5 2 2.5", "m0,-4.8l4,4.8l-4,4.8l-4,-4.8z"},
                     {"13 4", "m0,4.8l4.5,-8h-9z"},
                     {"4 5", "m-1.3,-4.5h2.6v3.2h3.2v2.6h-3.2v3.2h-2.6v-3.2h-3.2v-2.6h3.2z"}};

// Splits `text` into the characters that a drawing shows.
std::vector<std::string> ShownCharacters(const std::string& text) {
  std::vector<std::string> characters;
  for (const char byte : ShownInSvg(text)) {
    const bool continues = (static_cast<unsigned char>(byte) & 0xc0) == 0x80;
    if (!continues) characters.emplace_back();
    characters.back() += byte;
  }
  return characters;
}

// Estimates the width of a label, since the viewer chooses the font. Characters of three bytes or more are mostly square.
double LabelWidth(const std::string& text) {
  double width = 0;
  for (const std::string& character : ShownCharacters(text)) width += kPlotFontSize * (character.size() < 3 ? 0.58 : 1);
  return width;
}

// Returns `text`, with an ellipsis in place of its middle if it is wider than `width`.
std::string LabelWithin(const std::string& text, double width) {
  const std::vector<std::string> characters = ShownCharacters(text);
  std::string label = text;
  auto kept = static_cast<ptrdiff_t>(std::min(characters.size() / 2, static_cast<size_t>(width / kPlotFontSize)));
  for (; kept > 0 && LabelWidth(label) > width; --kept) {
    label = absl::StrCat(absl::StrJoin(characters.begin(), characters.begin() + kept, ""), "\u2026",
                         absl::StrJoin(characters.end() - kept, characters.end(), ""));
  }
  return label;
}

double WidestTickLabel(const PlotAxis& axis) {
  double widest = 0;
  for (const PlotAxis::Tick& tick : axis.ticks) widest = std::max(widest, LabelWidth(tick.label));
  return widest;
}

// Returns whether the labels of a horizontal axis of `width` would touch each other.
bool AreLabelsCrowded(const PlotAxis& axis, double width) {
  for (size_t i = 1; i < axis.ticks.size(); ++i) {
    const PlotAxis::Tick& left = axis.ticks[i - 1];
    const PlotAxis::Tick& right = axis.ticks[i];
    const double room = width * (axis.ShareOf(right.value) - axis.ShareOf(left.value));
    if (room < (LabelWidth(left.label) + LabelWidth(right.label)) / 2 + 2) return true;
  }
  return false;
}

std::string PathMove(double x, double y) { return absl::StrCat("M", SvgNumber(x), ",", SvgNumber(y)); }

void AddLabel(SvgElement& parent, double x, double y, std::string text) {
  parent.Add("text", {{"x", SvgNumber(x)}, {"y", SvgNumber(y)}}, std::move(text));
}

// Adds a label that is read from the bottom to the top.
void AddUprightLabel(SvgElement& parent, double x, double y, const char* anchor, std::string text) {
  const std::string transform = absl::StrCat("translate(", SvgNumber(x), ",", SvgNumber(y), ") rotate(-90)");
  parent.Add("text", {{"transform", transform}, {"text-anchor", anchor}}, std::move(text));
}

const char* ColourOfSeries(const PlotSeries& series) { return kPlotColours[series.colour % std::size(kPlotColours)]; }

void AddSeriesLine(SvgElement& parent, const PlotSeries& series, const std::string& path) {
  parent.Add("path", {{"d", path},
                      {"fill", "none"},
                      {"stroke", ColourOfSeries(series)},
                      {"stroke-width", "1.6"},
                      {"stroke-dasharray", kPlotPatterns[series.pattern % std::size(kPlotPatterns)].dashes}});
}

void AddSeriesMarker(SvgElement& parent, const PlotSeries& series, double x, double y) {
  const std::string marker = kPlotPatterns[series.pattern % std::size(kPlotPatterns)].marker;
  if (marker.empty()) {
    parent.Add("circle", {{"cx", SvgNumber(x)}, {"cy", SvgNumber(y)}, {"r", "3.5"}, {"fill", ColourOfSeries(series)}});
  } else {
    parent.Add("path", {{"d", PathMove(x, y) + marker}, {"fill", ColourOfSeries(series)}});
  }
}

// Draws one plot from the top to the bottom. The drawing is as high as its labels, legend and caption need.
class PlotPainter {
 public:
  // REQUIRES: `plot` outlives the painter.
  explicit PlotPainter(const Plot& plot) : plot_(plot), left_(kPlotMargin + kPlotLineHeight + WidestTickLabel(plot.y) + 8) {}

  SvgElement Draw() && {
    svg_.Add("title", {}, plot_.title);
    svg_.Add("rect", {{"width", "100%"}, {"height", "100%"}, {"fill", "#fff"}});
    DrawFrame();
    DrawYLabels();
    DrawXLabels();
    for (const PlotSeries& series : plot_.series) DrawSeries(series);
    DrawLegend();
    DrawCaption();
    const std::string width = SvgNumber(kPlotWidth);
    const std::string height = SvgNumber(baseline_ + kPlotMargin);
    // The ink is `currentColor`, so that a dark page can change it.
    svg_.attributes = {{"width", width},
                       {"height", height},
                       {"viewBox", absl::StrCat("0 0 ", width, " ", height)},
                       {"role", "img"},
                       {"aria-label", plot_.title},
                       {"font-family", "Helvetica, Arial, sans-serif"},
                       {"font-size", SvgNumber(kPlotFontSize)},
                       {"color", "#000"},
                       {"fill", "currentColor"}};
    return std::move(svg_);
  }

 private:
  static constexpr double kRight = kPlotWidth - 2.5 * kPlotMargin;  // Half of the last label lies beyond the axis.
  static constexpr double kBottom = kPlotMargin + kPlotAreaHeight;

  double X(double value) const { return left_ + (kRight - left_) * plot_.x.ShareOf(value); }
  double Y(double value) const { return kBottom - kPlotAreaHeight * plot_.y.ShareOf(value); }

  void DrawFrame() {
    std::string grid;
    std::string axes = absl::StrCat(PathMove(left_, kPlotMargin), "V", SvgNumber(kBottom), "H", SvgNumber(kRight));
    for (const PlotAxis::Tick& tick : plot_.x.ticks) absl::StrAppend(&axes, PathMove(X(tick.value), kBottom), "v", kTickLength);
    for (const PlotAxis::Tick& tick : plot_.y.ticks) {
      absl::StrAppend(&axes, PathMove(left_, Y(tick.value)), "h", -kTickLength);
      absl::StrAppend(&grid, PathMove(left_, Y(tick.value)), "H", SvgNumber(kRight));
    }
    SvgElement& frame = svg_.Add("g", {{"fill", "none"}, {"stroke", "currentColor"}});
    frame.Add("path", {{"d", grid}, {"stroke-opacity", "0.12"}});
    frame.Add("path", {{"d", axes}});
  }

  void DrawYLabels() {
    SvgElement& labels = svg_.Add("g", {{"text-anchor", "end"}});
    for (const PlotAxis::Tick& tick : plot_.y.ticks) {
      AddLabel(labels, left_ - 2 * kTickLength, Y(tick.value) + kPlotFontSize / 3, tick.label);
    }
    AddUprightLabel(labels, kPlotLineHeight, kPlotMargin + kPlotAreaHeight / 2, "middle", plot_.y.title);
  }

  void DrawXLabels() {
    constexpr double kUprightLabelMax = 200;
    const double width = kRight - left_;
    const bool is_crowded = AreLabelsCrowded(plot_.x, width);
    SvgElement& labels = svg_.Add("g", {{"text-anchor", "middle"}});
    baseline_ += is_crowded ? 2 * kTickLength + std::min(kUprightLabelMax, WidestTickLabel(plot_.x)) : kPlotLineHeight;
    for (const PlotAxis::Tick& tick : plot_.x.ticks) {
      const std::string label = LabelWithin(tick.label, kUprightLabelMax);
      if (is_crowded) {
        AddUprightLabel(labels, X(tick.value) + kPlotFontSize / 3, kBottom + 2 * kTickLength, "end", label);
      } else {
        AddLabel(labels, X(tick.value), baseline_, label);
      }
    }
    baseline_ += kPlotLineHeight + 2;
    AddLabel(labels, left_ + width / 2, baseline_, LabelWithin(plot_.x.title, width));
  }

  std::string LineOf(const PlotSeries& series) const {
    const bool is_stairs = plot_.form == Plot::Form::kStairs;
    std::string path = is_stairs ? PathMove(left_, kBottom) : "";
    for (const PlotPoint& point : series.points) {
      const std::string x = SvgNumber(X(point.x.value));
      const std::string y = SvgNumber(Y(point.y.value));
      if (is_stairs) {
        absl::StrAppend(&path, "H", x, "V", y);
      } else {
        absl::StrAppend(&path, path.empty() ? "M" : "L", x, ",", y);
      }
    }
    return path;
  }

  // Returns the path of the point's bars, each with a short stroke across both of its ends.
  std::string BarsOf(const PlotPoint& point) const {
    std::string path;
    if (const std::optional<Interval>& bar = point.y.interval) {
      absl::StrAppend(&path, PathMove(X(point.x.value) - 3, Y(bar->low)), "h6m-3,0V", SvgNumber(Y(bar->high)), "m-3,0h6");
    }
    if (const std::optional<Interval>& bar = point.x.interval) {
      absl::StrAppend(&path, PathMove(X(bar->low), Y(point.y.value) - 3), "v6m0,-3H", SvgNumber(X(bar->high)), "m0,-3v6");
    }
    return path;
  }

  void DrawSeries(const PlotSeries& series) {
    if (plot_.form != Plot::Form::kMarkers) AddSeriesLine(svg_, series, LineOf(series));
    if (plot_.form == Plot::Form::kStairs) return;
    SvgElement& points = svg_.Add("g", {});
    for (const PlotPoint& point : series.points) {
      const std::string bars = BarsOf(point);
      if (!bars.empty()) points.Add("path", {{"class", "interval"}, {"d", bars}, {"stroke", ColourOfSeries(series)}});
      AddSeriesMarker(points, series, X(point.x.value), Y(point.y.value));
    }
  }

  // The legend has as many columns as fit. It lies below the axes, where it hides no point.
  void DrawLegend() {
    const double key_width = plot_.form == Plot::Form::kMarkers ? 10 : 30;
    const double key_and_gaps = key_width + 14;
    const double label_max = kPlotWidth - 2 * kPlotMargin - key_and_gaps;
    double widest = 0;
    for (const PlotSeries& series : plot_.series) widest = std::max(widest, LabelWidth(series.label));
    if (widest == 0) return;
    const double column_width = key_and_gaps + std::min(widest, label_max);
    const auto fitting = static_cast<size_t>((kPlotWidth - 2 * kPlotMargin) / column_width);
    const size_t columns = std::clamp<size_t>(fitting, 1, plot_.series.size());
    const double start = (kPlotWidth - static_cast<double>(columns) * column_width) / 2;
    SvgElement& legend = svg_.Add("g", {{"class", "legend"}});
    baseline_ += 4;
    for (size_t i = 0; i < plot_.series.size(); ++i) {
      const PlotSeries& series = plot_.series[i];
      if (i % columns == 0) baseline_ += kPlotLineHeight;
      const double x = start + static_cast<double>(i % columns) * column_width;
      const double y = baseline_ - kPlotFontSize / 3;
      if (plot_.form != Plot::Form::kMarkers) AddSeriesLine(legend, series, absl::StrCat(PathMove(x, y), "h", key_width));
      if (plot_.form != Plot::Form::kStairs) AddSeriesMarker(legend, series, x + key_width / 2, y);
      AddLabel(legend, x + key_width + 4, baseline_, LabelWithin(series.label, label_max));
    }
  }

  void DrawCaption() {
    SvgElement& caption = svg_.Add("g", {{"font-size", SvgNumber(kCaptionFontSize)}, {"fill-opacity", "0.7"}});
    baseline_ += 6;
    for (const std::string& sentence : plot_.caption) {
      baseline_ += kCaptionFontSize + 3;
      AddLabel(caption, kPlotMargin, baseline_, sentence);
    }
  }

  const Plot& plot_;
  const double left_;          // The position of the y axis.
  double baseline_ = kBottom;  // The position of the lowest line of text so far.
  SvgElement svg_ = {"svg"};
};

}  // namespace

SvgElement DrawPlot(const Plot& plot) { return PlotPainter(plot).Draw(); }

}  // namespace bramah::lab
