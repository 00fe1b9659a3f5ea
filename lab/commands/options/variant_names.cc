#include "lab/commands/options/variant_names.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/hash.h"
#include "lab/commands/knobs.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// File systems allow 255 bytes, of which the hash needs 17.
constexpr size_t kVariantDirectoryBytesKept = 230;

std::string PercentEncoded(const std::string& text) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = absl::ascii_isalnum(byte) || c == '.' || c == '_' || c == '+' || c == '-';
    encoded += is_plain ? std::string(1, c) : absl::StrFormat("%%%02X", byte);
  }
  return encoded;
}

std::string PercentDecoded(const std::string& encoded) {
  std::string text;
  for (size_t i = 0; i < encoded.size();) {
    const std::string digits = encoded.substr(i + 1, 2);
    const bool is_escape = encoded[i] == '%' && digits.size() == 2 && absl::c_all_of(digits, absl::ascii_isxdigit);
    text += is_escape ? static_cast<char>(ParseNumber("0x" + digits).value_or(0)) : encoded[i];
    i += is_escape ? 3 : 1;
  }
  return text;
}

// Returns nothing unless VariantDirectoryName makes `name` from one or two coordinates.
std::vector<Coordinate> CoordinatesOfDirectory(const std::string& name) {
  std::vector<Coordinate> coordinates;
  const std::vector<std::string> parts = absl::StrSplit(name, ',', absl::SkipEmpty());
  for (const std::string& part : parts) {
    const std::pair<std::string, std::string> sides = absl::StrSplit(part, absl::MaxSplits('=', 1));
    coordinates.push_back({sides.first, PercentDecoded(sides.second)});
  }
  const bool is_one_name = !name.contains('/');
  if (!is_one_name || coordinates.size() > 2 || VariantDirectoryName(coordinates) != name) return {};
  return coordinates;
}

bool HaveSameDimensions(const Variant& a, const Variant& b) {
  return absl::c_equal(a.coordinates, b.coordinates, [](const Coordinate& x, const Coordinate& y) { return x.name == y.name; });
}

void DropConstantDimensions(std::vector<Variant>& variants) {
  for (size_t dimension = variants.front().coordinates.size(); dimension > 0; --dimension) {
    const size_t at = dimension - 1;
    const std::string first = variants.front().coordinates[at].text;
    if (!absl::c_all_of(variants, [&](const Variant& variant) { return variant.coordinates[at].text == first; })) continue;
    for (Variant& variant : variants) variant.coordinates.erase(variant.coordinates.begin() + static_cast<ptrdiff_t>(at));
  }
}

bool MayBeOnNumericAxis(const Coordinate& coordinate) {
  if (coordinate.name == kPlanDimension) return false;
  const absl::StatusOr<FieldSetting> setting = ParseSetting(coordinate.name + "=" + coordinate.text);
  return !setting.ok() || absl::c_none_of(setting->overrides, StandsForDefault);
}

std::optional<double> PlainNumberOf(const std::string& text) {
  const std::optional<int64_t> number = ParseInteger(text);
  return number.has_value() ? std::optional(static_cast<double>(*number)) : std::nullopt;
}

std::optional<double> MillisecondsOf(const std::string& text) {
  if (!ProblemOfDuration(text, kDurationMax, /*may_be_zero=*/true).empty()) return std::nullopt;
  return static_cast<double>(ParseDuration(text).value_or(0)) / static_cast<double>(kMillisecond);
}

// A way to read the texts of a dimension as numbers.
struct AxisScale {
  const char* unit;
  std::optional<double> (*number_of)(const std::string& text);
};

constexpr AxisScale kAxisScales[] = {{"", PlainNumberOf}, {"ms", MillisecondsOf}};

void NumberDimension(size_t dimension, std::vector<Variant>& variants) {
  for (const AxisScale& scale : kAxisScales) {
    const auto fits = [&](const Variant& variant) {
      const Coordinate& coordinate = variant.coordinates[dimension];
      return scale.number_of(coordinate.text).has_value() && MayBeOnNumericAxis(coordinate);
    };
    if (!absl::c_all_of(variants, fits)) continue;
    for (Variant& variant : variants) {
      Coordinate& coordinate = variant.coordinates[dimension];
      coordinate.number = scale.number_of(coordinate.text);
      coordinate.unit = scale.unit;
    }
    return;
  }
}

}  // namespace

std::vector<std::string> ShortPathNames(const std::vector<std::string>& paths) {
  std::vector<std::string> last_parts;
  last_parts.reserve(paths.size());
  for (const std::string& path : paths) last_parts.push_back((std::filesystem::path(path) / "").parent_path().filename());
  std::vector<std::string> names = last_parts;
  for (size_t i = 0; i < paths.size(); ++i) {
    if (absl::c_count(last_parts, last_parts[i]) > 1) names[i] = paths[i];
  }
  return names;
}

std::string VariantName(const std::vector<Coordinate>& coordinates) {
  return absl::StrJoin(coordinates, ",", [](std::string* name, const Coordinate& coordinate) {
    *name += coordinate.name == kPlanDimension ? coordinate.text : coordinate.name + "=" + coordinate.text;
  });
}

std::string VariantDirectoryName(const std::vector<Coordinate>& coordinates) {
  std::string whole = absl::StrJoin(coordinates, ",", [](std::string* name, const Coordinate& coordinate) {
    *name += coordinate.name + "=" + PercentEncoded(coordinate.text);
  });
  if (whole.size() <= kVariantDirectoryBytesKept) return whole;
  return absl::StrCat(whole.substr(0, kVariantDirectoryBytesKept), "~", absl::Hex(Hash64(whole), absl::kZeroPad16));
}

std::vector<Variant> VariantsOfDirectories(const std::vector<std::string>& directories) {
  std::vector<Variant> variants;
  for (const std::string& name : ShortPathNames(directories)) {
    variants.emplace_back(Variant{name}).coordinates = CoordinatesOfDirectory(name);
  }
  const bool have_coordinates = absl::c_all_of(variants, [&variants](const Variant& variant) {
    return !variant.coordinates.empty() && HaveSameDimensions(variant, variants.front());
  });
  for (Variant& variant : variants) {
    if (have_coordinates) {
      variant.name = VariantName(variant.coordinates);
    } else {
      variant.coordinates.clear();
    }
  }
  if (!variants.empty()) DropConstantDimensions(variants);
  return variants;
}

void NumberCoordinates(std::vector<Variant>& variants) {
  if (variants.empty()) return;
  for (size_t dimension = 0; dimension < variants.front().coordinates.size(); ++dimension) NumberDimension(dimension, variants);
}

}  // namespace bramah::lab
