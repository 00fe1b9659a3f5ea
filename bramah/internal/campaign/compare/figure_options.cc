#include "bramah/internal/campaign/compare/figure_options.h"

namespace bramah::cli {

void AddFigureFlags(CLI::App&, FigureOptions&) {}

std::optional<Failure> CheckFigureOptions(const FigureOptions&) { return std::nullopt; }

nlohmann::ordered_json ComparisonPageData(const FigureOptions&, nlohmann::ordered_json report) {
  report["page"] = "compare";
  return report;
}

std::optional<Failure> WritePlots(const FigureOptions&, const nlohmann::ordered_json&) { return std::nullopt; }

}  // namespace bramah::cli
