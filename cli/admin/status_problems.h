// What `bramah status` reports as wrong with a cell. Pure.
#ifndef BRAMAH_CLI_ADMIN_STATUS_PROBLEMS_H_
#define BRAMAH_CLI_ADMIN_STATUS_PROBLEMS_H_

#include <chrono>
#include <optional>
#include <vector>

#include "cli/client/cell_survey.h"

namespace bramah::cli {

// Membership, disks and certificates. None of these changes the exit code.
std::vector<CellProblem> StatusProblems(const CellSurvey& survey, std::chrono::system_clock::time_point now);

// Why the cell does not serve, with exit 69; nothing if it does.
std::optional<Failure> WhyNotServing(const CellSurvey& survey);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_STATUS_PROBLEMS_H_
