// Chooses the plots of a comparison: what lies on their axes, and which variants form a series.
#ifndef BRAMAH_LAB_COMPARE_COMPARISON_PLOTS_H_
#define BRAMAH_LAB_COMPARE_COMPARISON_PLOTS_H_

#include <nlohmann/json.hpp>
#include <vector>

#include "lab/compare/figure_options.h"
#include "lab/compare/plot.h"

namespace bramah::lab {

// In both functions, `report` comes from Comparison::Json.

// Returns a plot for each time of which a variant has values, with a cumulative distribution for each such variant.
std::vector<Plot> DistributionPlots(const nlohmann::ordered_json& report);

// Returns a plot for each figure that a variant has, except those of single kinds of messages. A plot has its figure's id.
std::vector<Plot> FigurePlots(const FigureOptions& options, const nlohmann::ordered_json& report);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_COMPARISON_PLOTS_H_
