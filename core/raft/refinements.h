// How elections differ from those of the Raft paper. Only simulations change this; a real replica has no setting for it.
#ifndef BRAMAH_CORE_RAFT_REFINEMENTS_H_
#define BRAMAH_CORE_RAFT_REFINEMENTS_H_

#include <cstdint>
#include <optional>

#include "core/base/time.h"

namespace bramah::raft {

struct Refinements {
  bool pre_vote = true;  // a term begins only if a majority would vote in it [Diss §9.6]
  bool promise = true;   // no vote within the minimum timeout after hearing a leader; without it there is no leader lease
  bool turns = true;     // the first timeout after a leader follows an order that all replicas know, and is not drawn
  // Timeouts are drawn between the minimum and so much more; none: up to twice the minimum.
  std::optional<Duration> timeout_range = {};
  bool backoff = true;  // the timeout after a vote grows while terms pass without a leader
  // So many voters elect a leader, and so many commit an entry; 0: a majority. Raft is safe only if every election quorum shares
  // a voter with every other one, and with every commit quorum. REQUIRES: if either is set, the members never change.
  uint32_t election_quorum = 0;
  uint32_t commit_quorum = 0;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_REFINEMENTS_H_
