// LoadChecker checks that no load within the limits stops a cell [D-129, ST-19, ST-22]. Its sizes are divided by the plan's
// `limits_divisor`.
//
// resource.memory/connection: at most 8 MiB wait on the connection of a client, in either direction.
//   Broken by: a client sends 40 files of 256 KiB at once.
// cause.holder/own_traffic: a KeepAlive, or its response, waits for less than two thirds of the lease behind the other messages
//   of its connection. It is judged if the link carries each of those, and 64 KiB, in a quarter of the lease.
//   Broken by: a master answers four reads at once, of which each takes a quarter of the lease.
// cause.feature/retransmission: a master does not get a request twice on one connection before it has answered it. It is judged
//   if the network loses and repeats nothing, in plans that scale their limits down.
//   Broken by: a write waits for the disk for two seconds, and its client sends it again.
// resource.disk/directory: a directory has at most three times the state, and twice the larger of 64 MiB and four states.
//   Broken by: a replica prepares one segment after the other, and never finishes its snapshot.
// resource.memory/start: a replica reads at most 32 MiB at a time, or one file.
//   Broken by: a replica starts, and reads a log of 40 MiB at once.
// resource.log_lag/member: a member that is behind catches up under any load, within two seconds and twelve times what its disk
//   needs for the state and the log. It is judged if disks have a bandwidth, and no fault is in force.
//   Broken by: the master reads less of its log for a new member than clients append meanwhile.
#ifndef BRAMAH_SIM_RUN_CHECKS_LOAD_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_LOAD_CHECKER_H_

#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/check/step.h"
#include "sim/world/world.h"

namespace bramah::sim {

class LoadChecker {
 public:
  // `world` and `reporter` outlive the checker.
  LoadChecker(const World& world, Reporter* reporter);

  // Call this after each step of a replica of the cell under test.
  void AfterReplicaStep(ProcessId replica, const ProcessStep& step);
  // As in Observer.
  void Queued(Time at, ProcessId from, ProcessId to, const QueuedMessage& message);
  void DiskOperation(Time at, ProcessId replica, const FileOp& op);
  // A fault has begun or ended, so members get their time anew.
  void Disturb() { lags_.assign(lags_.size(), Lag()); }

 private:
  // Of a member that lacks entries which were committed more than half a second before the latest.
  struct Lag {
    Time since = kNever;
    Duration allowed = 0;
  };

  void CheckReads(const ProcessStep& step) const;
  void CheckRetransmission(ProcessId replica, const ProcessStep& step);
  void CheckLags(ProcessId master, const ProcessStep& step);
  // Whether the member runs, and nothing is wrong with its disk or its link to the master.
  bool CanCatchUp(ProcessId member, ProcessId master) const;
  uint64_t Scaled(uint64_t bytes) const { return bytes / divisor_; }

  const World& world_;
  Reporter* reporter_;
  uint64_t divisor_;
  bool is_network_reliable_;
  uint64_t state_bytes_ = 0;    // The largest state so far.
  uint64_t segment_bytes_ = 0;  // The largest segment so far, which a knob or a large entry may raise beyond the scale.
  uint64_t message_bytes_ = 0;  // The largest message of a client's connection so far.
  std::vector<Lag> lags_;       // By replica.
  Time next_look_ = 0;          // When the lags are next checked.
  // For each replica, the requests that it has got as master and not answered, by connection and id.
  std::vector<std::set<std::pair<ConnId, uint64_t>>> unanswered_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_LOAD_CHECKER_H_
