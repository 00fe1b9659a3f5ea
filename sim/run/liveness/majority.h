// MajorityChecker: while a majority is healthy and connected, the cell has a leader that commits, whatever happens to the other
// replicas. Without such a leader the majority has to begin an election in time, and one of a few elections has to succeed.
// In a plan with quorums of other sizes, the larger of them takes the place of the majority.
#ifndef BRAMAH_SIM_RUN_LIVENESS_MAJORITY_H_
#define BRAMAH_SIM_RUN_LIVENESS_MAJORITY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/liveness/health.h"
#include "sim/world/world.h"

namespace bramah::sim {

class MajorityChecker {
 public:
  // Both arguments outlive this object.
  MajorityChecker(const World& world, const Health& health);

  void Campaigned(ProcessId replica, Term term);
  // The replica's commit index has advanced. A leader's term may begin and end between two looks.
  void Committed(ProcessId replica);
  // A fault has struck the replica or one of its links. If it has campaigned, the elections begin anew.
  void Disturbed(ProcessId replica);
  // A leader has heard how much of its snapshot a follower has.
  void SnapshotAcknowledged(ProcessId follower, uint64_t offset) { snapshot_offsets_[follower] = offset; }
  // What is overdue now. `may_found`: whether empty replicas are configured so that they can found a cell.
  std::optional<std::string> Look(bool may_found);
  // Whether the last Look found progress overdue, but no connected majority that owed it.
  bool lacks_majority() const { return lacks_majority_; }

 private:
  struct Election {
    Time at;
    Term term;
  };

  void Restart();
  bool Progresses();
  // A majority that has been healthy and connected ever since that time; empty: there is none.
  std::vector<ProcessId> FindMajority(Time since, bool may_found) const;
  bool AreFoundersMet(Time since) const;
  std::vector<ProcessId> FindClique(const std::vector<ProcessId>& among, ProcessId candidate, Time since) const;

  const World& world_;
  const Health& health_;
  Duration campaign_time_;
  bool lacks_majority_ = false;
  Time progress_at_ = 0;
  Term term_;              // of the latest leader
  LogIndex commit_;        // of that leader, at the last look
  LogIndex needed_;        // its followers need the log up to here before it can commit more
  uint64_t position_ = 0;  // changes when the leader commits or a follower catches up
  std::vector<uint64_t> snapshot_offsets_;
  std::vector<Election> elections_;  // since progress_at_, one for each term
  std::vector<bool> campaigned_;     // since then, by replica
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_MAJORITY_H_
