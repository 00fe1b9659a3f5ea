// What holds from one master to the next, and from a cell to the one that is restored from it [INV-21, INV-22].
//
//   cell.acknowledged_writes  a master that serves belongs to the one cell and has applied all that was acknowledged; a
//                             backup holds all that was acknowledged before it began; a restored cell has the files of its
//                             backup, no others, and no session
//   cell.incarnation          the origin of a restored cell, and so each fencing token, exceeds all earlier ones; the
//                             cell opens only after its wait; a replica that holds an acknowledged write knows its cell;
//                             the generations of restored nodes exceed all earlier ones
//   lock.delay                a restored cell has a lock-delay for each lock that was held with one, and it begins when the
//                             cell opens
#ifndef BRAMAH_SIM_CHECK_OPERATOR_LINEAGE_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_LINEAGE_CHECKER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/api/effects.h"
#include "core/replica/view.h"
#include "sim/check/data/saved_files.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class LineageChecker {
 public:
  explicit LineageChecker(Reporter* reporter) : reporter_(reporter) {}

  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);
  // A download that an operator ordered at `began` has ended with the state of cell `cell_id` after entry `index`.
  void BackedUp(Time at, Time began, uint64_t cell_id, LogIndex index);
  // The cell is replaced by one made of `files`, the state of cell `cell_id` after entry `index`.
  void Restored(Time at, uint32_t incarnation, uint64_t cell_id, LogIndex index, std::vector<SavedFile> files);
  // No master may serve before that.
  void StaysClosed(Time until) { closed_until_ = until; }
  // No entry of a ZooKeeper client may be applied before that.
  void StaysClosedToZooKeeper(Time until) { zookeeper_closed_until_ = until; }

 private:
  void CheckMaster(Time at, ReplicaId replica, const replica::ServerView& view);
  void CheckRecovered(Time at, ReplicaId replica, const replica::ServerView& view);
  void CheckRestored(Time at, ReplicaId replica, const replica::ServerView& view);

  Reporter* reporter_;
  uint64_t cell_id_ = 0;  // 0: no master has served yet
  uint32_t incarnation_ = 1;
  uint64_t restored_generation_ = 0;  // the greatest with which a node was restored
  uint64_t generation_bound_ = 0;     // no node has had a greater one, because an entry adds one at most
  Time closed_until_ = 0;
  Time zookeeper_closed_until_ = 0;
  std::map<Time, LogIndex> acknowledged_;  // the entries of acknowledged commands, by time of their responses; both rise
  Term acknowledged_in_;                   // of the master that acknowledged the last
  Term first_acknowledged_in_;
  std::optional<std::vector<SavedFile>> restored_;  // until a replica has started on them
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_LINEAGE_CHECKER_H_
