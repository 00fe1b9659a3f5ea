#include "lab/compare/variant_grid.h"

#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/str_join.h"

namespace bramah::lab {
namespace {

using nlohmann::ordered_json;

// Returns the field `key` of each of the variant's coordinates.
std::vector<std::string> FieldOfCoordinates(const ordered_json& variant, const char* key) {
  std::vector<std::string> fields;
  for (const ordered_json& coordinate : variant["coordinates"]) fields.push_back(coordinate[key]);
  return fields;
}

bool FormAGrid(const ordered_json& variants) {
  const std::vector<std::string> dimensions = FieldOfCoordinates(variants[0], "name");
  std::set<std::vector<std::string>> cells;
  for (const ordered_json& variant : variants) {
    if (FieldOfCoordinates(variant, "name") != dimensions) return false;
    cells.insert(FieldOfCoordinates(variant, "text"));
  }
  return !dimensions.empty() && cells.size() == variants.size();
}

VariantGrid GridOfNames(const ordered_json& variants) {
  VariantGrid grid{.rows = {VariantGrid::Row()}};
  for (size_t i = 0; i < variants.size(); ++i) {
    grid.columns.push_back({variants[i]["name"].get<std::string>()});
    grid.rows[0].variants.emplace_back(i);
  }
  return grid;
}

// Returns the index of the column with `text`, or the number of columns if there is none.
size_t GridColumnOf(const VariantGrid& grid, const std::string& text) {
  const auto found = absl::c_find_if(grid.columns, [&text](const VariantGrid::Column& column) { return column.text == text; });
  return static_cast<size_t>(found - grid.columns.begin());
}

// Returns a grid that has its columns, but no rows yet.
VariantGrid GridWithColumns(const ordered_json& variants) {
  const ordered_json& first = variants[0]["coordinates"][0];
  VariantGrid grid{.name = first["name"], .unit = first["unit"], .is_numeric = true};
  for (const ordered_json& variant : variants) {
    const ordered_json& coordinate = variant["coordinates"][0];
    const std::string text = coordinate["text"];
    if (coordinate["number"].is_null() || coordinate["unit"] != first["unit"]) grid.is_numeric = false;
    if (GridColumnOf(grid, text) < grid.columns.size()) continue;
    grid.columns.push_back({text, grid.is_numeric ? coordinate["number"].get<double>() : 0});
  }
  if (grid.is_numeric) absl::c_stable_sort(grid.columns, [](const auto& a, const auto& b) { return a.number < b.number; });
  return grid;
}

// Returns the row of `variant`, after adding it to `grid` if it is new.
VariantGrid::Row& GridRowFor(const ordered_json& variant, VariantGrid& grid) {
  const std::vector<std::string> names = FieldOfCoordinates(variant, "name");
  const std::vector<std::string> texts = FieldOfCoordinates(variant, "text");
  std::vector<std::string> settings;
  for (size_t i = 1; i < names.size(); ++i) settings.push_back(names[i] + "=" + texts[i]);
  const std::string label = absl::StrJoin(settings, ", ");
  for (VariantGrid::Row& row : grid.rows) {
    if (row.label == label) return row;
  }
  grid.rows.push_back({label, std::vector<std::optional<size_t>>(grid.columns.size())});
  return grid.rows.back();
}

}  // namespace

size_t VariantGrid::BaseOf(size_t variant) const {
  for (size_t row = 1; row < rows.size(); ++row) {
    for (size_t column = 0; column < columns.size(); ++column) {
      if (rows[row].variants[column] == variant) return rows[0].variants[column].value_or(0);
    }
  }
  return 0;
}

VariantGrid GridOfVariants(const nlohmann::ordered_json& variants) {
  if (!FormAGrid(variants)) return GridOfNames(variants);
  VariantGrid grid = GridWithColumns(variants);
  for (size_t i = 0; i < variants.size(); ++i) {
    const size_t column = GridColumnOf(grid, variants[i]["coordinates"][0]["text"]);
    GridRowFor(variants[i], grid).variants[column] = i;
  }
  return grid;
}

}  // namespace bramah::lab
