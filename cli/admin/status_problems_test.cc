#include "cli/admin/status_problems.h"

#include <cstdint>
#include <string>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// Returns what `status` says about a cell of `size` members whose last one does not respond.
std::string AboutSilentMember(uint32_t size, const std::string& refusal) {
  CellSurvey survey;
  for (uint32_t id = 1; id <= size; ++id) {
    v1::Member& member = survey.members.emplace_back();
    member.set_id(id);
    member.set_endpoint("host:" + std::to_string(id));
  }
  survey.silent = {survey.members.back()};
  net_real::ReplicaStatus& replica = survey.status.replicas.emplace_back();
  replica.endpoint = survey.members.back().endpoint();
  replica.refusal = refusal;
  std::string text;
  for (const CellProblem& found : StatusProblems(survey, {})) text += found.code + ": " + found.problem.Line();
  return text;
}

TEST(StatusProblemsTest, ASilentMemberCanBeReplacedOnlyWithAQuorum) {
  EXPECT_EQ(AboutSilentMember(3, ""),
            "unreachable: replica 3 is unreachable at host:3; check its process and its log, or see 'bramah members replace'");
  EXPECT_TRUE(AboutSilentMember(2, "").ends_with("or see \"Permanent loss of quorum\" in docs/replicas.md"));
}

TEST(StatusProblemsTest, ARejectedConnectionGivesItsOwnRemedy) {
  EXPECT_EQ(AboutSilentMember(3, "its certificate has expired; renew it"),
            "unreachable: replica 3 is unreachable at host:3: its certificate has expired; renew it");
}

}  // namespace
}  // namespace bramah::cli
