// Quorums, as pure functions of values [Raft §5.3]. A real replica has only majorities; see Refinements for other sizes.
#ifndef BRAMAH_CORE_RAFT_QUORUM_H_
#define BRAMAH_CORE_RAFT_QUORUM_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah::raft {

// One value per voter.
template <class T>
using PerVoter = absl::InlinedVector<T, 7>;

// As the size of a quorum: more than half of the voters, however many they are.
inline constexpr uint32_t kMajority = 0;

constexpr size_t MajorityOf(size_t voters) { return voters / 2 + 1; }

// The largest value that `quorum` of the voters have reached, or all of them if they are fewer; T() if there are no voters. A
// majority of four voters is three. Sorts the values.
template <class T>
T ReachedByVoters(PerVoter<T>&& values, uint32_t quorum) {
  if (values.empty()) return T();
  std::sort(values.begin(), values.end());
  const size_t needed = quorum == kMajority ? MajorityOf(values.size()) : std::min<size_t>(quorum, values.size());
  return values[values.size() - needed];
}

// The same for a cell, where `reached_by(id)` tells of each voter. While members join and leave, a quorum of the former voters
// and one of the coming ones have reached it [Diss §4.3].
template <class T, class ReachedBy>
T ReachedByQuorum(const v1::Configuration& configuration, uint32_t quorum, const ReachedBy& reached_by) {
  PerVoter<T> former;
  PerVoter<T> coming;
  bool joint = false;
  for (const v1::Member& member : configuration.members()) {
    if (member.seat() == v1::SEAT_LEARNER) continue;
    const T reached = reached_by(ReplicaId(member.id()));
    if (member.seat() != v1::SEAT_JOINING) former.push_back(reached);
    if (member.seat() != v1::SEAT_LEAVING) coming.push_back(reached);
    joint = joint || member.seat() != v1::SEAT_VOTER;
  }
  const T by_former = ReachedByVoters(std::move(former), quorum);
  return joint ? std::min(by_former, ReachedByVoters(std::move(coming), quorum)) : by_former;
}

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_QUORUM_H_
