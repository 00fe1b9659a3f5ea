// The options of `sim compare` that choose its figures and plots. A command uses them in this order:
//
//   AddFigureFlags(verb, options);                                   // while the command line is declared
//   if (auto failure = CheckFigureOptions(options)) ...              // before any seed is run
//   const nlohmann::ordered_json report = Comparison(variants, options).Json();
//   RenderSimPage(ComparisonPageData(options, report));              // for --html
//   if (auto failure = WritePlots(options, report)) ...              // does nothing without --svg
#ifndef BRAMAH_LAB_COMPARE_FIGURE_OPTIONS_H_
#define BRAMAH_LAB_COMPARE_FIGURE_OPTIONS_H_

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "CLI/CLI.hpp"
#include "CLI/App.hpp"
#include "ui/terminal/context.h"

namespace bramah::lab {

// The values of the flags, as the user typed them.
struct FigureOptions {
  std::string percentiles = "50,99";  // The percentiles of each time that become figures.
  std::string x = {};                 // The id of the figure on the x axis. Empty for the first dimension of the variants.
  std::string svg = {};               // The directory for the plots. Empty if none is wanted.
  bool log_x = false;                 // The plots of figures have a logarithmic x axis, if all their points are positive.
  bool log_y = false;                 // The same for the y axis.
};

// Adds the flags to `verb`. They apply with and without --vary. REQUIRES: `options` outlives `verb`.
void AddFigureFlags(CLI::App& verb, FigureOptions& options);

// Fails with a usage error if a value is bad, and with exit code 74 if the directory of --svg cannot be one. Creates nothing.
std::optional<Failure> CheckFigureOptions(const FigureOptions& options);

// Returns the argument of RenderPage: `report`, which comes from Comparison::Json, with the name of the page and the plots.
nlohmann::ordered_json ComparisonPageData(const FigureOptions& options, nlohmann::ordered_json report);

// Writes each plot of `report` to ID.svg in the directory of --svg, which is created if necessary. Does nothing without --svg.
// Fails with exit code 74.
std::optional<Failure> WritePlots(const FigureOptions& options, const nlohmann::ordered_json& report);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_FIGURE_OPTIONS_H_
