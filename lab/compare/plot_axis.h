// The axes of plots: chooses the range and the ticks for some values, and says where a value lies.
#ifndef BRAMAH_LAB_COMPARE_PLOT_AXIS_H_
#define BRAMAH_LAB_COMPARE_PLOT_AXIS_H_

#include <string>
#include <vector>

namespace bramah::lab {

struct PlotAxis {
  struct Tick {
    double value = 0;
    std::string label;
  };

  // Returns where `value` lies, from 0 at `low` to 1 at `high`. A value outside the range lies at the nearer end.
  double ShareOf(double value) const;

  std::string title;  // The quantity and its unit.
  double low = 0;
  double high = 1;  // Greater than `low`.
  bool is_logarithmic = false;
  std::vector<Tick> ticks = {};  // In ascending order.
};

// Returns an axis with round ticks that includes 0 and all `values`.
PlotAxis LinearAxis(std::string title, const std::vector<double>& values);

// Returns an axis with round ticks that includes all positive `values`. REQUIRES: there is one.
PlotAxis LogarithmicAxis(std::string title, std::vector<double> values);

// Returns a linear axis for the values of a setting, such as 3, 5 and 7 replicas. It has a tick at each value if their labels
// have room, and is a LinearAxis otherwise. REQUIRES: `values` ascend, and there is one.
PlotAxis AxisOfSettings(std::string title, const std::vector<double>& values);

// Returns an axis on which `names` lie at 0, 1, 2 and so on. REQUIRES: there is a name.
PlotAxis AxisOfNames(std::string title, const std::vector<std::string>& names);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_PLOT_AXIS_H_
