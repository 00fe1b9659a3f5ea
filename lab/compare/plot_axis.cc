#include "lab/compare/plot_axis.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"

namespace bramah::lab {
namespace {

// The greatest number of spaces between the ticks of an axis, apart from those that round its ends.
constexpr int kTickSpacesMax = 6;
// A value that exceeds a tick by less than this share is taken to lie on it, so that a rounding error adds no tick.
constexpr double kTickTolerance = 1e-9;

// Writes 20k for 20000 if `abbreviates`.
std::string TickLabel(double value, bool abbreviates) {
  constexpr std::pair<double, const char*> kPrefixes[] = {{1e12, "T"}, {1e9, "G"}, {1e6, "M"}, {1e3, "k"}};
  for (const auto& [factor, prefix] : kPrefixes) {
    if (abbreviates && std::abs(value) >= factor) return absl::StrFormat("%.9g%s", value / factor, prefix);
  }
  return absl::StrFormat("%.9g", value);
}

// Returns an axis that reaches from the first of `ticks` to the last.
PlotAxis AxisWithTicks(std::string title, const std::vector<double>& ticks) {
  constexpr double kAbbreviatedMin = 1e5;
  PlotAxis axis{.title = std::move(title), .low = ticks.front(), .high = ticks.back()};
  const bool abbreviates = std::max(-axis.low, axis.high) >= kAbbreviatedMin;
  for (const double tick : ticks) axis.ticks.push_back({tick, TickLabel(tick, abbreviates)});
  return axis;
}

// Returns the least of 1, 2 and 5 times a power of ten that is at least `least`.
double RoundTickStep(double least) {
  const double power = std::pow(10, std::floor(std::log10(least)));
  for (const double factor : {1, 2, 5}) {
    if (factor * power * (1 + kTickTolerance) >= least) return factor * power;
  }
  return 10 * power;
}

// Returns ascending round numbers, of which the first is below `least` and the last is above `most`. A short range gets 1, 2 and
// 5 times each power of ten, and a very long one skips powers.
std::vector<double> LogarithmicTicks(double least, double most) {
  const int first = static_cast<int>(std::floor(std::log10(least))) - 1;
  const int last = static_cast<int>(std::ceil(std::log10(most))) + 1;
  const int stride = 1 + (last - first) / (2 * kTickSpacesMax);
  const std::vector<double> factors = most / least > 500 ? std::vector<double>{1} : std::vector<double>{1, 2, 5};
  std::vector<double> ticks;
  for (int power = first; power < last + stride; power += stride) {
    for (const double factor : factors) ticks.push_back(factor * std::pow(10, power));
  }
  return ticks;
}

}  // namespace

double PlotAxis::ShareOf(double value) const {
  const double inside = std::clamp(value, low, high);
  return is_logarithmic ? std::log(inside / low) / std::log(high / low) : (inside - low) / (high - low);
}

PlotAxis LinearAxis(std::string title, const std::vector<double>& values) {
  double least = 0;
  double most = 0;
  for (const double value : values) {
    least = std::min(least, value);
    most = std::max(most, value);
  }
  if (least == most) most = 1;
  const double step = RoundTickStep((most - least) / kTickSpacesMax);
  const int first = static_cast<int>(std::floor(least / step + kTickTolerance));
  const int last = static_cast<int>(std::ceil(most / step - kTickTolerance));
  std::vector<double> ticks;
  for (int i = first; i <= last; ++i) ticks.push_back(i * step);
  return AxisWithTicks(std::move(title), ticks);
}

PlotAxis LogarithmicAxis(std::string title, std::vector<double> values) {
  std::erase_if(values, [](double value) { return value <= 0; });
  const double least = *absl::c_min_element(values);
  const double most = *absl::c_max_element(values);
  const std::vector<double> ticks = LogarithmicTicks(least, most);
  const auto first = absl::c_upper_bound(ticks, least * (1 + kTickTolerance)) - 1;
  const auto last = std::lower_bound(first + 1, ticks.end(), most * (1 - kTickTolerance));
  PlotAxis axis = AxisWithTicks(std::move(title) + ", log scale", std::vector<double>(first, last + 1));
  axis.is_logarithmic = true;
  return axis;
}

PlotAxis AxisOfSettings(std::string title, const std::vector<double>& values) {
  constexpr double kMarginShare = 0.06;
  constexpr double kCharactersPerAxis = 50;
  const double span = values.back() - values.front();
  if (span == 0) return LinearAxis(std::move(title), values);
  PlotAxis axis = AxisWithTicks(title, values);
  for (size_t i = 1; i < values.size(); ++i) {
    const double room = kCharactersPerAxis * (values[i] - values[i - 1]) / span;
    const size_t characters = std::max(axis.ticks[i - 1].label.size(), axis.ticks[i].label.size()) + 1;
    if (room < static_cast<double>(characters)) return LinearAxis(std::move(title), values);
  }
  axis.low -= kMarginShare * span;
  axis.high += kMarginShare * span;
  return axis;
}

PlotAxis AxisOfNames(std::string title, const std::vector<std::string>& names) {
  PlotAxis axis{.title = std::move(title), .low = -0.5, .high = static_cast<double>(names.size()) - 0.5};
  for (size_t i = 0; i < names.size(); ++i) axis.ticks.push_back({static_cast<double>(i), names[i]});
  return axis;
}

}  // namespace bramah::lab
