// The lists of `--ignore`. A family such as "raft.*" stands for those of its checkers that may be ignored.
#ifndef BRAMAH_LAB_COMMANDS_OPTIONS_CHECKER_LISTS_H_
#define BRAMAH_LAB_COMMANDS_OPTIONS_CHECKER_LISTS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace bramah::lab {

// Returns the ids that `words` name, each once. Errors: an unknown checker; an unknown family, with the nearest one; and a
// checker or a whole family that cannot be ignored.
absl::StatusOr<std::vector<std::string>> ExpandCheckerFamilies(const std::vector<std::string>& words);

// The inverse, for short command lines: a family of several checkers replaces them if `ids` has them all.
std::vector<std::string> ContractCheckerFamilies(const std::vector<std::string>& ids);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_OPTIONS_CHECKER_LISTS_H_
