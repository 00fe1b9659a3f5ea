#include "sim/plan/validation/quorums.h"

#include <cstdint>

#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"

namespace bramah::sim {
namespace {

void CheckQuorumSize(uint32_t size, uint32_t voters, const char* field, Complaints& bad) {
  const char* const remedy = size == 0 ? "leave it out for a majority" : "lower it, or add replicas";
  bad.Need(size >= 1 && size <= voters, field, size, " is not in 1..", voters, ", the number of voters; ", remedy);
}

// A size counts the voters of one configuration, and says nothing of how it meets the quorums of the next.
void CheckFixedMembers(const v1::Plan& plan, Complaints& bad) {
  const char* const knob = plan.knobs().election_quorum() != 0 ? "election_quorum" : "commit_quorum";
  const auto refuse_if = [&](bool changes, const Field& field, const auto& cause) {
    bad.Need(!changes, field, cause, " changes the members, but knobs.", knob, " needs fixed members; remove one of the two");
  };
  for (int i = 0; i < plan.operation_size(); ++i) {
    const v1::Operation::Kind kind = plan.operation(i).kind();
    const bool changes = kind == v1::Operation::CHANGE_MEMBERS || kind == v1::Operation::REPLACE;
    refuse_if(changes, Field("operation", i, ".kind"), v1::Operation::Kind_Name(kind));
  }
  for (int i = 0; i < plan.fault_size(); ++i) {
    const v1::Fault::Kind kind = plan.fault(i).kind();
    const bool gives_other_members = kind == v1::Fault::RESTORE || kind == v1::Fault::WRONG_MEMBERS;
    refuse_if(gives_other_members, Field("fault", i, ".kind"), v1::Fault::Kind_Name(kind));
  }
  refuse_if(plan.pods(), "pods", "a pod that rejoins");
  refuse_if(plan.maintenance(), "maintenance", "the operator's maintenance");
  refuse_if(FoundersOf(plan) < plan.replicas(), "founders", "a replica that joins later");
}

}  // namespace

void CheckQuorums(const v1::Plan& plan, Complaints& bad) {
  const v1::Knobs& knobs = plan.knobs();
  if (knobs.has_election_quorum()) CheckQuorumSize(knobs.election_quorum(), FoundersOf(plan), "knobs.election_quorum", bad);
  if (knobs.has_commit_quorum()) CheckQuorumSize(knobs.commit_quorum(), FoundersOf(plan), "knobs.commit_quorum", bad);
  if (SetsQuorums(plan)) CheckFixedMembers(plan, bad);
}

}  // namespace bramah::sim
