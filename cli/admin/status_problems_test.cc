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
  net_real::ReplicaStatus& first = survey.status.replicas.emplace_back();
  first.reachable = true;
  first.reply.set_member(1);
  first.reply.set_last_term(1);
  first.reply.set_last_index(9);
  first.reply.mutable_configuration()->mutable_members()->Assign(survey.members.begin(), survey.members.end());
  for (uint32_t id = 2; id < size; ++id) first.reply.add_reaches(id);
  std::string text;
  for (const CellProblem& found : StatusProblems(survey, {})) text += found.code + ": " + found.problem.Line();
  return text;
}

TEST(StatusProblemsTest, ASilentMemberCanBeReplacedOnlyWithAQuorum) {
  EXPECT_EQ(AboutSilentMember(3, ""),
            "unreachable: replica 3 is unreachable at host:3; check its process and its log, or see 'bramah members replace'");
  EXPECT_EQ(AboutSilentMember(2, ""),
            "unreachable: replica 2 is unreachable at host:2; check its process, its options and its log");
}

TEST(StatusProblemsTest, ARejectedConnectionGivesItsOwnRemedy) {
  EXPECT_EQ(AboutSilentMember(3, "its certificate has expired; renew it"),
            "unreachable: replica 3 is unreachable at host:3: its certificate has expired; renew it");
}

}  // namespace
}  // namespace bramah::cli
