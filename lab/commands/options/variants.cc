#include "lab/commands/options/variants.h"

#include <cstdint>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "lab/commands/knobs.h"
#include "lab/commands/options/variant_names.h"

namespace bramah::lab {
namespace {

// The values of one --vary, or the plan files. Each choice has one coordinate.
using VariedDimension = std::vector<VariantChoice>;

const std::string& NameOfDimension(const VariedDimension& dimension) { return dimension.front().coordinates.front().name; }

std::optional<Failure> ParseDimension(const std::string& text, VariedDimension& dimension) {
  const absl::StatusOr<std::vector<FieldSetting>> settings = ParseVariation(text);
  if (!settings.ok()) return UsageFailure("--vary: " + std::string(settings.status().message()), "see 'sim compare --help'");
  for (const FieldSetting& setting : *settings) dimension.push_back({{{setting.name, setting.value}}, setting.overrides});
  return std::nullopt;
}

// Appends the dimension of a --vary, and removes the earlier ones that it replaces.
std::optional<Failure> AddVariation(const Context& context, const std::string& text, std::vector<VariedDimension>& dimensions) {
  VariedDimension added;
  if (auto failure = ParseDimension(text, added)) return failure;
  std::vector<VariedDimension> kept;
  for (const VariedDimension& earlier : dimensions) {
    std::vector<sim::Override> overrides = earlier.back().overrides;
    const std::vector<sim::Override> replaced = AddOverrides(added.back().overrides, overrides);
    if (replaced.empty()) {
      kept.push_back(earlier);
    } else if (replaced.size() == earlier.back().overrides.size()) {
      Warn(context, "--vary " + text + " replaces the earlier --vary of " + NameOfDimension(earlier),
           "give all values in one --vary");
    } else {
      return UsageFailure(replaced.front().field.name() + " has two --vary", "leave it out of one");
    }
  }
  kept.push_back(std::move(added));
  dimensions = std::move(kept);
  return std::nullopt;
}

VariedDimension DimensionOfPlanFiles(const std::vector<std::string>& files) {
  const std::vector<std::string> names = ShortPathNames(files);
  VariedDimension dimension;
  for (size_t i = 0; i < files.size(); ++i) dimension.push_back({{{kPlanDimension, names[i]}}, {}, files[i]});
  return dimension;
}

// A value that occurs twice is refused, except in a lone --vary. There it causes a warning, because release 0.5 accepts that.
std::optional<Failure> CheckRepeatedValues(const Context& context, const std::vector<VariedDimension>& dimensions) {
  for (const VariedDimension& dimension : dimensions) {
    std::set<std::string> seen;
    for (const VariantChoice& value : dimension) {
      const bool is_new = seen.insert(value.plan_file + SetFlags(value.overrides)).second;
      if (is_new) continue;
      const Failure failure = UsageFailure(VariantName(value.coordinates) + " is given twice", "give each variant once");
      if (dimensions.size() > 1 || !value.plan_file.empty()) return failure;
      Warn(context, failure.cause, failure.remedy);
    }
  }
  return std::nullopt;
}

std::optional<Failure> CheckSizeOfDimensions(const std::vector<VariedDimension>& dimensions) {
  if (dimensions.size() > 2) {
    return UsageFailure(NameOfDimension(dimensions[2]) + " would be a third dimension of the comparison",
                        "pass at most two --vary, or one with plan files; join fields that vary together, as in A+B=1,2");
  }
  uint64_t count = 1;
  for (const VariedDimension& dimension : dimensions) count *= dimension.size();
  if (count <= kVariantsMax) return std::nullopt;
  return UsageFailure(absl::StrCat("there would be ", count, " variants"), absl::StrCat("compare at most ", kVariantsMax));
}

// Returns each of `choices` with the first value of `dimension`, then each with the second, and so on.
std::vector<VariantChoice> CrossedWith(const std::vector<VariantChoice>& choices, const VariedDimension& dimension) {
  std::vector<VariantChoice> crossed;
  for (const VariantChoice& value : dimension) {
    for (VariantChoice choice : choices) {
      choice.coordinates.push_back(value.coordinates.front());
      choice.overrides.insert(choice.overrides.end(), value.overrides.begin(), value.overrides.end());
      if (!value.plan_file.empty()) choice.plan_file = value.plan_file;
      crossed.push_back(std::move(choice));
    }
  }
  return crossed;
}

}  // namespace

std::optional<Failure> ChooseVariants(const Context& context, const std::vector<std::string>& variations,
                                      const std::vector<std::string>& plan_files, std::vector<VariantChoice>& choices) {
  std::vector<VariedDimension> dimensions;
  for (const std::string& text : variations) {
    if (auto failure = AddVariation(context, text, dimensions)) return failure;
  }
  if (plan_files.size() > 1) dimensions.push_back(DimensionOfPlanFiles(plan_files));
  if (auto failure = CheckSizeOfDimensions(dimensions)) return failure;
  if (auto failure = CheckRepeatedValues(context, dimensions)) return failure;
  choices = {{.coordinates = {}, .plan_file = plan_files.size() == 1 ? plan_files.front() : ""}};
  for (const VariedDimension& dimension : dimensions) choices = CrossedWith(choices, dimension);
  return std::nullopt;
}

}  // namespace bramah::lab
