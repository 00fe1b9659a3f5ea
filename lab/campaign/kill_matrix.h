// The results of mutation testing, which tools/mutants appends to mutants.jsonl in a directory: a header that lists the mutants,
// then a line for each as it ends.
#ifndef BRAMAH_LAB_CAMPAIGN_KILL_MATRIX_H_
#define BRAMAH_LAB_CAMPAIGN_KILL_MATRIX_H_

#include <optional>
#include <string>

#include "net_real/base/failure.h"
#include "nlohmann/json.hpp"

namespace bramah::lab {

bool HasKillMatrix(const std::string& directory);

// Sets `report`, whose "verdict" is "violation" if a mutant was not caught, "incomplete" if one has no result, and else "ok".
// Torn lines are ignored. Exit 65 without a header.
std::optional<net_real::Failure> ReadKillMatrix(const std::string& directory, nlohmann::ordered_json& report);

// To standard output: the mutants that were not caught or are missing, and the totals.
void PrintKillMatrix(const nlohmann::ordered_json& report);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_KILL_MATRIX_H_
