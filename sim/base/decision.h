// Who decides in a cell, for those who judge it: told from a configuration alone, and in other words than the code under test.
#ifndef BRAMAH_SIM_BASE_DECISION_H_
#define BRAMAH_SIM_BASE_DECISION_H_

#include <cstdint>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah::sim {

// The votes for and against a decision, in one set of voters.
struct VoteTally {
  uint32_t ayes = 0;
  uint32_t noes = 0;

  void Add(bool aye) {
    ayes += aye ? 1 : 0;
    noes += aye ? 0 : 1;
  }
  // `quorum`: 0 for a majority. Voters that are fewer than the quorum have to be unanimous.
  bool Carries(uint32_t quorum) const { return quorum == 0 || noes == 0 ? ayes > noes : ayes >= quorum; }
};

// Whether those for whom `agrees(id)` holds are such a quorum, of those who voted before a change of members and of those who
// will after it. `configuration`: null if all of `replicas` vote.
template <class Agrees>
bool MayDecide(const v1::Configuration* configuration, uint32_t replicas, uint32_t quorum, const Agrees& agrees) {
  VoteTally before;
  VoteTally after;
  const auto count = [&](ReplicaId id, v1::Seat seat) {
    const bool aye = agrees(id);
    if (seat == v1::SEAT_VOTER || seat == v1::SEAT_LEAVING) before.Add(aye);
    if (seat == v1::SEAT_VOTER || seat == v1::SEAT_JOINING) after.Add(aye);
  };
  if (configuration == nullptr) {
    for (uint32_t id = 1; id <= replicas; ++id) count(ReplicaId(id), v1::SEAT_VOTER);
  } else {
    for (const v1::Member& member : configuration->members()) count(ReplicaId(member.id()), member.seat());
  }
  return before.Carries(quorum) && after.Carries(quorum);
}

// How many voters a cell needs, as its plan says. 0 stands for a majority.
struct Quorums {
  uint32_t election = 0;
  uint32_t commit = 0;  // Rounds, and so the leader lease, need as many.

  // Whether those that agree can both elect a leader and commit its entries. The arguments are those of MayDecide.
  template <class Agrees>
  bool AreBothMet(const v1::Configuration* configuration, uint32_t replicas, const Agrees& agrees) const {
    if (!MayDecide(configuration, replicas, election, agrees)) return false;
    return commit == election || MayDecide(configuration, replicas, commit, agrees);
  }

  // Whether so many voters can elect a leader without any member of some commit quorum.
  bool MayBeDisjoint(uint32_t voters) const {
    const uint32_t majority = voters / 2 + 1;
    return (election == 0 ? majority : election) + (commit == 0 ? majority : commit) <= voters;
  }
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_DECISION_H_
