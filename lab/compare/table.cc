#include "lab/compare/table.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "lab/campaign/figures.h"
#include "lab/compare/variant_grid.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::lab {
namespace {

// A row of the table that compares one variant with the base. A column without a value is empty.
struct ComparedRow {
  std::string label = {};       // The figure's name and unit.
  std::string base = {};        // The base's value.
  std::string other = {};       // The other variant's value.
  std::string difference = {};  // The other variant's value minus the base's.
  std::string interval = {};    // The 95 % interval of the difference.
  std::string finding = {};     // The conclusion, such as "higher by 12.0 %".
};

// Rounds to three significant digits, but keeps all digits before the point. Returns "-" for null.
std::string RoundedText(const nlohmann::ordered_json& number, bool with_sign = false) {
  constexpr int kSignificantDigits = 3;
  constexpr int kDecimalsMax = 9;
  if (number.is_null()) return "-";
  const double value = number;
  if (value == 0) return "0";
  const int exponent = static_cast<int>(std::floor(std::log10(std::abs(value))));
  const int decimals = std::clamp(kSignificantDigits - 1 - exponent, 0, kDecimalsMax);
  return absl::StrFormat("%s%.*f", with_sign && value > 0 ? "+" : "", decimals, value);
}

std::string SignedText(const nlohmann::ordered_json& number) { return RoundedText(number, /*with_sign=*/true); }

// Returns the string `key` of `json`, escaped for a terminal.
std::string EscapedField(const nlohmann::ordered_json& json, const char* key) { return Escaped(json.at(key).get<std::string>()); }

// Returns the figure's name and unit.
std::string LabelOfFigure(const nlohmann::ordered_json& figure) {
  const std::string unit = figure["unit"];
  return EscapedField(figure, "label") + (unit.empty() ? "" : " (" + unit + ")");
}

// REQUIRES: `difference` has an interval.
std::string FindingText(const nlohmann::ordered_json& difference, double base) {
  if (difference["clear"] == false) return "no clear difference";
  std::string text = difference["low"] > 0 ? "higher" : "lower";
  const double change = difference["value"];
  if (base != 0) absl::StrAppend(&text, " by ", RoundedText(100 * std::abs(change) / base), " %");
  return text;
}

// `variant` is the index of the variant to compare with the base, from 1.
ComparedRow RowOfFigure(const nlohmann::ordered_json& figure, size_t variant) {
  const nlohmann::ordered_json& base = figure["values"][0];
  ComparedRow row = {.label = LabelOfFigure(figure), .base = RoundedText(base), .other = RoundedText(figure["values"][variant])};
  const nlohmann::ordered_json& difference = figure["differences"][variant - 1];
  if (difference.is_null()) return row;
  row.difference = SignedText(difference["value"]);
  if (difference["low"].is_null()) return row;
  row.interval = SignedText(difference["low"]) + " to " + SignedText(difference["high"]);
  row.finding = FindingText(difference, base.get<double>());
  return row;
}

// Returns a line for each row, with the labels aligned left and the numbers aligned right.
std::string AlignedRows(const std::vector<ComparedRow>& rows) {
  TextTable table;
  table.AlignRight(1, 4);
  for (const ComparedRow& row : rows) table.Add({row.label, row.base, row.other, row.difference, row.interval, row.finding});
  return table.TakeLines();
}

// Returns the table that compares the variant with the index `variant` with the base.
std::string TableOfVariant(const nlohmann::ordered_json& comparison, size_t variant, bool with_kinds) {
  const nlohmann::ordered_json& variants = comparison["variants"];
  const ComparedRow heading = {.base = EscapedField(variants[0], "name"),
                               .other = EscapedField(variants[variant], "name"),
                               .difference = "difference",
                               .interval = "95 % interval"};
  std::vector<ComparedRow> rows = {heading};
  for (const nlohmann::ordered_json& figure : comparison["figures"]) {
    const bool has_value = !figure["values"][0].is_null() || !figure["values"][variant].is_null();
    const bool is_wanted = with_kinds || figure["of_kind"] == false;
    if (has_value && is_wanted) rows.push_back(RowOfFigure(figure, variant));
  }
  return AlignedRows(rows);
}

// Returns the clear difference of `variant` from its base as a percentage, such as "+12%". Empty if there is none.
std::string ClearChangeText(const nlohmann::ordered_json& figure, const VariantGrid& grid, size_t variant) {
  const nlohmann::ordered_json& difference = figure["differences"][variant - 1];
  if (difference.is_null() || difference["clear"] == false) return "";
  const double base = figure["values"][grid.BaseOf(variant)];
  if (base == 0) return "higher";
  const double percent = 100 * difference["value"].get<double>() / base;
  return std::abs(percent) < 1 ? absl::StrFormat("%+.1g%%", percent) : absl::StrFormat("%+.0f%%", percent);
}

// Pads all `cells` to the width of the widest.
void AlignCells(std::vector<std::string>& cells, bool to_left) {
  size_t width = 0;
  for (const std::string& cell : cells) width = std::max(width, cell.size());
  for (std::string& cell : cells) cell.insert(to_left ? cell.size() : 0, width - cell.size(), ' ');
}

// Returns the heading and the cells of one column of a figure's table, all of one width.
std::vector<std::string> CellsOfColumn(const nlohmann::ordered_json& figure, const VariantGrid& grid, size_t column) {
  std::vector<std::string> values = {Escaped(grid.columns[column].text)};
  std::vector<std::string> changes = {""};
  for (size_t row = 0; row < grid.rows.size(); ++row) {
    const std::optional<size_t> variant = grid.rows[row].variants[column];
    const bool has_base_above = variant.has_value() && row > 0 && grid.rows[0].variants[column].has_value();
    values.push_back(variant.has_value() ? RoundedText(figure["values"][*variant]) : "");
    changes.push_back(has_base_above ? ClearChangeText(figure, grid, *variant) : "");
  }
  AlignCells(values, /*to_left=*/false);
  AlignCells(changes, /*to_left=*/true);
  for (size_t i = 0; i < values.size(); ++i) values[i] = absl::StrCat("  ", values[i], " ", changes[i]);
  return values;
}

// Returns a figure's table for two dimensions. Columns that do not fit into a line continue below the others.
std::string TableOfFigure(const nlohmann::ordered_json& figure, const VariantGrid& grid) {
  constexpr size_t kLineWidth = 130;
  std::vector<std::string> labels = {"  " + Escaped(grid.name)};
  for (const VariantGrid::Row& row : grid.rows) labels.push_back("  " + Escaped(row.label));
  AlignCells(labels, /*to_left=*/true);
  std::vector<std::vector<std::string>> parts;
  for (size_t column = 0; column < grid.columns.size(); ++column) {
    const std::vector<std::string> cells = CellsOfColumn(figure, grid, column);
    if (parts.empty() || parts.back()[0].size() + cells[0].size() > kLineWidth) parts.push_back(labels);
    for (size_t line = 0; line < cells.size(); ++line) parts.back()[line] += cells[line];
  }
  std::string text = LabelOfFigure(figure) + "\n";
  for (const std::vector<std::string>& lines : parts) {
    for (const std::string& line : lines) absl::StrAppend(&text, absl::StripTrailingAsciiWhitespace(line), "\n");
  }
  return text;
}

// Returns a table for each figure. A figure that is 0 everywhere gets only a line.
std::string TablesOfGrid(const nlohmann::ordered_json& comparison, const VariantGrid& grid, bool with_kinds) {
  std::string tables;
  std::string zeros;
  for (const nlohmann::ordered_json& figure : comparison["figures"]) {
    const auto all_are = [&figure](const nlohmann::ordered_json& wanted) {
      return absl::c_all_of(figure["values"], [&wanted](const nlohmann::ordered_json& value) { return value == wanted; });
    };
    if (all_are(nullptr) || (!with_kinds && figure["of_kind"] == true)) continue;
    if (all_are(0)) {
      zeros += LabelOfFigure(figure) + ": 0 in all variants\n";
    } else {
      tables += TableOfFigure(figure, grid) + "\n";
    }
  }
  return absl::StrCat(tables, zeros, zeros.empty() ? "" : "\n", "A percentage beside a value is its clear difference from ",
                      Escaped(grid.rows[0].label), " in that column; -o json has the intervals.\n");
}

std::string TablesOfComparison(const nlohmann::ordered_json& comparison, bool with_kinds) {
  const VariantGrid grid = GridOfVariants(comparison["variants"]);
  if (grid.rows.size() > 1) return TablesOfGrid(comparison, grid, with_kinds);
  std::string text;
  for (size_t variant = 1; variant < comparison["variants"].size(); ++variant) {
    text += TableOfVariant(comparison, variant, with_kinds) + "\n";
  }
  return text;
}

// Says how many seeds were compared, and how many of them had the same faults and operations in all variants.
std::string PairsText(const nlohmann::ordered_json& comparison) {
  const nlohmann::ordered_json& matching = comparison["pairs_matching"];
  const std::string pairs = CountWithNoun(comparison["pairs"], "paired seed");
  if (matching.is_null()) return pairs + "; whether their faults and operations match is not known";
  return absl::StrCat(pairs, ", ", matching == comparison["pairs"] ? "all" : matching.dump(),
                      " with the same faults and operations");
}

}  // namespace

std::string ComparisonText(const nlohmann::ordered_json& comparison, bool with_kinds) {
  std::string text = TablesOfComparison(comparison, with_kinds);
  absl::StrAppend(&text, "measured: ", EscapedField(comparison["period"], "text"), "; the longest outage over the whole run\n");
  for (const nlohmann::ordered_json& note : comparison["notes"]) text += "note: " + Escaped(note.get<std::string>()) + "\n";
  for (const nlohmann::ordered_json& found : comparison["violations"]) {
    absl::StrAppendFormat(&text, "%s: %d x %s, as with seed %s: %s\n    %s\n", EscapedField(found, "variant"),
                          found["count"].get<uint64_t>(), EscapedField(found, "checker"), EscapedField(found, "seed_text"),
                          EscapedField(found, "message"), EscapedField(found, "repro"));
  }
  return absl::StrCat(text, EscapedField(comparison, "verdict"), ": ", PairsText(comparison), "\n");
}

}  // namespace bramah::lab
