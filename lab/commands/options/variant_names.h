// The names of the variants of `sim compare`, and of their directories. Both are made from a variant's coordinates, and a
// directory's name gives those back.
#ifndef BRAMAH_LAB_COMMANDS_OPTIONS_VARIANT_NAMES_H_
#define BRAMAH_LAB_COMMANDS_OPTIONS_VARIANT_NAMES_H_

#include <string>
#include <vector>

#include "lab/compare/comparison.h"

namespace bramah::lab {

// The name of the dimension whose values are plan files.
inline constexpr char kPlanDimension[] = "plan";

// Returns the last part of each path, or the whole path where two have the same last part.
std::vector<std::string> ShortPathNames(const std::vector<std::string>& paths);

// Returns "workload.rate=100,replicas=3". A plan file is shown by its name alone.
std::string VariantName(const std::vector<Coordinate>& coordinates);

// Returns a single file name, which differs for different coordinates: "lease=4s,plan=old%2Fa.plan". Odd bytes of a value are
// written as %XX, and a hash replaces the end of a very long name.
std::string VariantDirectoryName(const std::vector<Coordinate>& coordinates);

// Returns a variant without results for each directory. The variants have coordinates if all the directories are named as by
// VariantDirectoryName, with the same dimensions. A dimension in which they do not differ is left out.
std::vector<Variant> VariantsOfDirectories(const std::vector<std::string>& directories);

// Sets the number and the unit of the coordinates in each dimension whose values are all numbers, or all durations. A 0 that
// stands for a default is no number. REQUIRES: all variants have the same dimensions.
void NumberCoordinates(std::vector<Variant>& variants);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_OPTIONS_VARIANT_NAMES_H_
