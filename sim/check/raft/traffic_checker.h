// liveness.traffic: where nothing is lost and messages keep their order, a leader sends a follower little more than that one
// lacks [INV-26]. Entries and parts of a snapshot count as needed the first time that they go over a connection in a term,
// except a snapshot that follows another with no entry between them.
#ifndef BRAMAH_SIM_CHECK_RAFT_TRAFFIC_CHECKER_H_
#define BRAMAH_SIM_CHECK_RAFT_TRAFFIC_CHECKER_H_

#include <cstdint>
#include <map>
#include <tuple>

#include "core/api/effects.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class TrafficChecker {
 public:
  explicit TrafficChecker(Reporter* reporter) : reporter_(reporter) {}

  void AfterStep(Time at, ReplicaId replica, const Effects& effects);

 private:
  struct Flow {
    uint64_t needed = 0;  // bytes
    uint64_t repeated = 0;
    uint64_t snapshot = 0;                 // last index of the first one since the latest entry; 0: none
    std::map<uint64_t, uint64_t> sent;     // of that snapshot: the end of each part, by its offset; they are disjoint
    std::map<uint64_t, uint32_t> entries;  // by index: how often each was sent
  };

  static void Count(const v1::AppendRequest& append, Flow& flow);
  static void Count(const v1::SnapshotChunk& chunk, Flow& flow);

  Reporter* reporter_;
  std::map<std::tuple<ReplicaId, ConnId, uint64_t>, Flow> flows_;  // by leader, connection and term
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_TRAFFIC_CHECKER_H_
