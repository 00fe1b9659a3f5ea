#include "papers/harness/figure.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <numeric>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "nlohmann/json.hpp"

namespace bramah::papers {

NLOHMANN_JSON_SERIALIZE_ENUM(Source,
                             {{Source::kText, "text"}, {Source::kReadOffPlot, "read off a plot"}, {Source::kFormula, "formula"}})
NLOHMANN_JSON_SERIALIZE_ENUM(Panel::Kind, {{Panel::Kind::kLines, "lines"},
                                           {Panel::Kind::kSteps, "steps"},
                                           {Panel::Kind::kBars, "bars"},
                                           {Panel::Kind::kDistribution, "distribution"}})

namespace {

nlohmann::json JsonOf(const Point& point) {
  nlohmann::json json = {{"series", point.series}, {"x", point.x}, {"simulated", point.simulated}};
  if (!point.category.empty()) json["x"] = point.category;
  if (!point.published.has_value()) return json;
  json["published"] = point.published->value;
  json["source"] = point.published->source;
  if (point.published->fitted) json["fitted"] = "yes";
  if (point.published->tolerance.has_value()) json["tolerance"] = *point.published->tolerance;
  return json;
}

}  // namespace

Published Within(double percent, double value, Source source) { return {value, source, value * percent / 100}; }

Published Fitted(Published published) {
  published.fitted = true;
  return published;
}

std::string ToJson(const Figure& figure) {
  nlohmann::json panels = nlohmann::json::array();
  for (const Panel& panel : figure.panels) {
    nlohmann::json points = nlohmann::json::array();
    for (const Point& point : panel.points) points.push_back(JsonOf(point));
    panels.push_back({{"title", panel.title},
                      {"kind", panel.kind},
                      {"x_label", panel.x_label},
                      {"y_label", panel.y_label},
                      {"log_x", panel.log_x},
                      {"log_y", panel.log_y},
                      {"y_ticks", panel.y_ticks},
                      {"points", points}});
  }
  return nlohmann::json{{"title", figure.title}, {"panels", panels}, {"checks", Compare(figure).checks}}.dump();
}

Comparison Compare(const Figure& figure) {
  Comparison comparison;
  for (const Panel& panel : figure.panels) {
    for (const Point& point : panel.points) {
      if (!point.published.has_value() || !point.published->tolerance.has_value()) continue;
      ++(point.published->fitted ? comparison.fitted : comparison.checked);
      bool& holds = comparison.checks.try_emplace(panel.title, true).first->second;
      const double expected = point.published->value;
      const double tolerance = *point.published->tolerance;
      if (std::abs(point.simulated - expected) <= tolerance) continue;
      holds = false;
      const std::string where = point.category.empty() ? absl::StrCat(point.x) : point.category;
      comparison.disagreements.push_back(absl::StrFormat("%s, %s, %s: simulated %.4g, published %.4g +- %.3g", panel.title,
                                                         point.series, where, point.simulated, expected, tolerance));
    }
  }
  for (const Claim& claim : figure.claims) {
    ++(claim.fitted ? comparison.fitted : comparison.checked);
    comparison.checks[claim.text] = claim.holds;
    if (!claim.holds) comparison.disagreements.push_back("does not hold: " + claim.text);
  }
  return comparison;
}

double Percentile(std::vector<double> sample, double percent) {
  const double rank = std::ceil(percent * static_cast<double>(sample.size()) / 100);
  const auto at = sample.begin() + std::max<ptrdiff_t>(static_cast<ptrdiff_t>(rank), 1) - 1;
  std::nth_element(sample.begin(), at, sample.end());
  return *at;
}

double Mean(const std::vector<double>& sample) {
  return std::accumulate(sample.begin(), sample.end(), 0.0) / static_cast<double>(sample.size());
}

}  // namespace bramah::papers
