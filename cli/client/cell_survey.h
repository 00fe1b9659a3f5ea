// Asks every member of a cell, starting from any of its endpoints, and compares the responses. For `status` and `cert check`.
#ifndef BRAMAH_CLI_CLIENT_CELL_SURVEY_H_
#define BRAMAH_CLI_CLIENT_CELL_SURVEY_H_

#include <functional>
#include <string>
#include <vector>

#include "cli/client/cell_status.h"
#include "core/base/problem.h"
#include "core/wire/wire.pb.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

struct CellProblem {
  std::string code;  // a lower-case word that scripts may compare
  Problem problem;
};

struct CellSurvey {
  CellStatus status;                  // the given endpoints in their order, then the members that are at none of them
  std::vector<v1::Member> members;    // by the best-informed replica; empty if none reports them
  std::vector<v1::Member> silent;     // those of them that responded nowhere
  std::vector<CellProblem> problems;  // replicas that take no part in the cell, and wrong recorded endpoints
  std::vector<CellProblem> warnings;  // the cell works, but its access rights need attention
};

// Returns one result for each endpoint.
using AskReplicas = std::function<std::vector<net_real::ReplicaStatus>(const std::vector<std::string>& endpoints)>;

// If `endpoints` belong to several cells, nothing more is asked; see FindMixture.
CellSurvey SurveyCell(const std::vector<std::string>& endpoints, const AskReplicas& ask);
// The cell at the user's endpoints, as the user, within about --timeout.
CellSurvey SurveyCell(const Context& context);

// Why no replica responded: a reason that one of them gave, else that none runs. Exit 69.
Failure WhyNoResponse(const std::vector<net_real::ReplicaStatus>& replicas);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_CELL_SURVEY_H_
