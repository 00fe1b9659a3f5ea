// Arranges the variants of a comparison by their coordinates. The tables, the plots and the bases of differences all follow this
// arrangement.
#ifndef BRAMAH_LAB_COMPARE_VARIANT_GRID_H_
#define BRAMAH_LAB_COMPARE_VARIANT_GRID_H_

#include <cstddef>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

namespace bramah::lab {

// A column for each value of the first dimension, and a row for each value of the second.
struct VariantGrid {
  struct Column {
    std::string text;
    double number = 0;  // The value in `unit`, if the grid `is_numeric`.
  };
  struct Row {
    std::string label;                            // Such as "replicas=5". Empty if there is no second dimension.
    std::vector<std::optional<size_t>> variants;  // The index of the variant in each column, if there is one.
  };

  // Returns the index of the variant from which the differences of `variant` are taken. That is the one in the first row of its
  // column, so that the two differ in one dimension only. For the first row itself, it is the first variant.
  size_t BaseOf(size_t variant) const;

  std::string name = "variant";      // The name of the first dimension.
  std::string unit = {};             // The unit of the columns' numbers.
  bool is_numeric = false;           // All columns are numbers of one unit.
  std::vector<Column> columns = {};  // Numbers ascend, and names are in the order of the variants.
  std::vector<Row> rows = {};        // In the order of the variants.
};

// `variants` is that field of Comparison::Json. The grid has one row, and a column for each variant's name, unless all variants
// have the same dimensions and no two have the same coordinates. REQUIRES: there is a variant.
VariantGrid GridOfVariants(const nlohmann::ordered_json& variants);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_VARIANT_GRID_H_
