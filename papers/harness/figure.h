// Figure: the result of an experiment, with simulated and published values side by side.
#ifndef BRAMAH_PAPERS_HARNESS_FIGURE_H_
#define BRAMAH_PAPERS_HARNESS_FIGURE_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace bramah::papers {

// Where a published value comes from.
enum class Source { kText, kReadOffPlot, kFormula };

struct Published {
  double value = 0;
  Source source = Source::kText;
  // The largest distance of a simulated value that counts as agreement, in the unit of `value`; none: it is only plotted.
  std::optional<double> tolerance = {};
  // An input was chosen to reach this value. A tolerance then guards the fit, but does not count as agreement.
  bool fitted = false;
};

// A published value with a tolerance of `percent` of itself.
Published Within(double percent, double value, Source source);
// The same value, marked as fitted.
Published Fitted(Published published);

struct Point {
  std::string series;
  double x = 0;
  std::string category = {};  // replaces `x` in a panel of bars
  double simulated = 0;
  std::optional<Published> published = {};
};

struct Panel {
  enum class Kind { kLines, kSteps, kBars, kDistribution };  // kDistribution: `x` is a percentile, and is plotted upwards

  std::string title;
  Kind kind = Kind::kLines;
  std::string x_label = {};
  std::string y_label;  // of the values, with their unit
  bool log_x = false;   // logarithmic scales may include 0
  bool log_y = false;
  std::vector<std::string> y_ticks = {};  // names of the values 0, 1, ...; empty: values are numbers
  std::vector<Point> points = {};
};

// A statement of a paper or of a lemma that is not a number.
struct Claim {
  std::string text;
  bool holds = false;
  bool fitted = false;  // as in Published
};

struct Figure {
  std::string title;
  std::vector<Panel> panels;
  std::vector<Claim> claims = {};
};

// The input of papers/plot.py.
std::string ToJson(const Figure& figure);

struct Comparison {
  int checked = 0;                         // values with a tolerance, and claims, unless they are fitted
  int fitted = 0;                          // the others
  std::map<std::string, bool> checks;      // whether each holds, by the title of its panel or the text of its claim
  std::vector<std::string> disagreements;  // one line each
};
Comparison Compare(const Figure& figure);

// The value below which `percent` of the sample lie, by nearest rank. REQUIRES: `sample` is not empty, as for Mean.
double Percentile(std::vector<double> sample, double percent);
double Mean(const std::vector<double>& sample);

}  // namespace bramah::papers

#endif  // BRAMAH_PAPERS_HARNESS_FIGURE_H_
