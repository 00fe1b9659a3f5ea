#include "lab/compare/figure_options.h"

#include <unistd.h>

#include <filesystem>
#include <set>
#include <system_error>
#include <vector>

#include "absl/algorithm/container.h"
#include "core/base/edit_distance.h"
#include "lab/compare/comparison_plots.h"
#include "lab/compare/figure_list.h"
#include "lab/compare/variant_grid.h"
#include "ui/terminal/output_file.h"

namespace bramah::lab {
namespace {

using nlohmann::ordered_json;

std::optional<Failure> CheckXFigure(const std::string& id, const std::set<double>& percentiles) {
  std::vector<std::string> ids;
  for (const ComparedFigure& figure : ListFigures(percentiles, /*kinds=*/{})) ids.push_back(figure.id);
  if (id.empty() || absl::c_linear_search(ids, id)) return std::nullopt;
  return UsageFailure("--x: no plotted figure has the id '" + id + "'",
                      "the nearest is '" + NearestName(id, ids) + "', and --percentiles chooses the percentiles");
}

Failure UnwritablePlots(const std::string& directory, const std::string& cause) {
  return {net_real::kExitIo, "io", "cannot write plots to " + directory + ": " + cause, "give --svg another directory"};
}

// The directory, or else the nearest path above it that exists, must be a directory that the user may write to.
std::optional<Failure> CheckPlotDirectory(const std::string& directory) {
  if (directory.empty()) return std::nullopt;
  if (directory == "-") return UsageFailure("--svg writes several files, not standard output", "name a directory");
  std::error_code error;
  std::filesystem::path existing = directory;
  while (existing.has_relative_path() && !std::filesystem::exists(std::filesystem::symlink_status(existing, error))) {
    existing = existing.parent_path();
  }
  if (existing.empty()) existing = ".";
  if (!std::filesystem::is_directory(existing, error)) return UnwritablePlots(directory, existing.string() + " is no directory");
  if (access(existing.c_str(), W_OK | X_OK) != 0) return UnwritablePlots(directory, existing.string() + " is not writable");
  return std::nullopt;
}

ordered_json DrawingsJson(const std::vector<Plot>& plots) {
  ordered_json drawings = ordered_json::array();
  for (const Plot& plot : plots) drawings.push_back({{"id", plot.id}, {"title", plot.title}, {"svg", SvgJson(DrawPlot(plot))}});
  return drawings;
}

ordered_json VariantGridJson(const VariantGrid& grid) {
  ordered_json json = {{"name", grid.name}};
  for (const VariantGrid::Column& column : grid.columns) json["columns"].push_back(column.text);
  for (const VariantGrid::Row& row : grid.rows) {
    ordered_json variants = ordered_json::array();
    for (const std::optional<size_t>& variant : row.variants) {
      variants.push_back(variant.has_value() ? ordered_json(*variant) : ordered_json());
    }
    json["rows"].push_back({{"label", row.label}, {"variants", variants}});
  }
  return json;
}

}  // namespace

void AddFigureFlags(CLI::App& verb, FigureOptions& options) {
  const auto problem_of_percentiles = [](const std::string& text) {
    return std::string(ParsePercentiles(text).status().message());
  };
  verb.add_option("--percentiles", options.percentiles, "Percentiles of latencies and outages, such as 50,90,99.9")
      ->type_name("N,...")
      ->capture_default_str()
      ->check(problem_of_percentiles);
  verb.add_option("--svg", options.svg, "Write each plot to DIR/ID.svg")->type_name("DIR");
  verb.add_option("--x", options.x, "Put this figure on the x axis of the plots, such as calls_per_second")->type_name("NAME");
  verb.add_flag("--log-x", options.log_x, "Give the plots of figures a logarithmic x axis");
  verb.add_flag("--log-y", options.log_y, "Give the plots of figures a logarithmic y axis");
}

std::optional<Failure> CheckFigureOptions(const FigureOptions& options) {
  const absl::StatusOr<std::set<double>> percentiles = ParsePercentiles(options.percentiles);
  if (!percentiles.ok()) {
    return UsageFailure("--percentiles: " + std::string(percentiles.status().message()), "pass a list such as 50,90,99.9");
  }
  if (auto failure = CheckXFigure(options.x, *percentiles)) return failure;
  return CheckPlotDirectory(options.svg);
}

nlohmann::ordered_json ComparisonPageData(const FigureOptions& options, nlohmann::ordered_json report) {
  const ordered_json added = {{"page", "compare"},
                              {"grid", VariantGridJson(GridOfVariants(report["variants"]))},
                              {"distribution_plots", DrawingsJson(DistributionPlots(report))},
                              {"figure_plots", DrawingsJson(FigurePlots(options, report))}};
  report.update(added);
  report.erase("distributions");
  return report;
}

std::optional<Failure> WritePlots(const FigureOptions& options, const nlohmann::ordered_json& report) {
  if (options.svg.empty()) return std::nullopt;
  std::error_code error;
  std::filesystem::create_directories(options.svg, error);
  if (error) return UnwritablePlots(options.svg, error.message());
  for (const std::vector<Plot>& plots : {DistributionPlots(report), FigurePlots(options, report)}) {
    for (const Plot& plot : plots) {
      const std::filesystem::path path = std::filesystem::path(options.svg) / (plot.id + ".svg");
      std::optional<Failure> failure = WriteWholeFile(path, SvgDocument(DrawPlot(plot)), kModeByUmask);
      if (!failure.has_value()) continue;
      failure->code = "io";
      return failure;
    }
  }
  return std::nullopt;
}

}  // namespace bramah::lab
