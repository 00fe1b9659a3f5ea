// Draws a plot: two axes, series of points or curves, a legend and a caption. Series differ in their markers and dashes as well
// as in colour, so that a plot can be printed in grey. The same plot always gives the same drawing.
#ifndef BRAMAH_LAB_COMPARE_PLOT_H_
#define BRAMAH_LAB_COMPARE_PLOT_H_

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "lab/compare/plot_axis.h"
#include "lab/compare/statistics.h"
#include "lab/compare/svg.h"

namespace bramah::lab {

// A value along one axis. Its interval is drawn as a bar.
struct PlotValue {
  double value = 0;
  std::optional<Interval> interval = {};
};

struct PlotPoint {
  PlotValue x;
  PlotValue y;
};

struct PlotSeries {
  std::string label;   // The name in the legend. Empty if the series needs none.
  size_t colour = 0;   // Any number. The colours repeat.
  size_t pattern = 0;  // Any number. It chooses the marker and the dashes, which repeat too.
  std::vector<PlotPoint> points = {};
};

struct Plot {
  enum class Form {
    kMarkers,  // Each point has a marker.
    kLines,    // A line also joins the markers of a series, in their order.
    kStairs,   // A series is a staircase without markers, which starts at the origin of the axes.
  };

  std::string id;     // The name of the plot's file, without its extension.
  std::string title;  // The drawing holds the title for screen readers, but does not show it: a paper has its own.
  Form form = Form::kMarkers;
  PlotAxis x = {};
  PlotAxis y = {};
  std::vector<PlotSeries> series = {};
  std::vector<std::string> caption = {};  // Sentences in small print, each on its own line.
};

// Returns an "svg" element. Names may hold any bytes, and a very long one is shortened in its middle.
SvgElement DrawPlot(const Plot& plot);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_PLOT_H_
