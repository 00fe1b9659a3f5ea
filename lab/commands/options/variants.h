// The variants that `sim compare` runs: each combination of the values of its --vary options and of its plan files.
#ifndef BRAMAH_LAB_COMMANDS_OPTIONS_VARIANTS_H_
#define BRAMAH_LAB_COMMANDS_OPTIONS_VARIANTS_H_

#include <optional>
#include <string>
#include <vector>

#include "lab/compare/comparison.h"
#include "sim/plan/overrides.h"
#include "ui/terminal/context.h"

namespace bramah::lab {

// The most variants that one command runs.
inline constexpr size_t kVariantsMax = 100;

// What distinguishes the campaign of a variant from the others.
struct VariantChoice {
  std::vector<Coordinate> coordinates;        // Their numbers are not set.
  std::vector<sim::Override> overrides = {};  // In addition to those of --set.
  std::string plan_file = {};                 // Empty unless plan files are compared.
};

// Sets `choices` to the variants of the `variations`, which are the texts of --vary, and of the `plan_files`. The dimensions are
// in that order, and the first changes fastest. A single plan file is no dimension. A variation is dropped, with a warning, if a
// later one has the same fields. Usage errors: a bad text, variations that share only some fields, more than two dimensions, more
// than kVariantsMax variants, and a value or file that occurs twice; in a lone variation that causes only a warning.
std::optional<Failure> ChooseVariants(const Context& context, const std::vector<std::string>& variations,
                                      const std::vector<std::string>& plan_files, std::vector<VariantChoice>& choices);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_OPTIONS_VARIANTS_H_
