// Replica: the real Raft over the real Storage, as a value whose steps need no time.
#ifndef BRAMAH_SIM_EXPLORE_REPLICA_H_
#define BRAMAH_SIM_EXPLORE_REPLICA_H_

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/raft/raft.h"
#include "core/storage/storage.h"
#include "sim/explore/action.h"
#include "sim/explore/drive.h"
#include "sim/explore/invariants.h"

namespace bramah::sim::explore {

class Replica {
 public:
  // Starts on an empty disk.
  Replica(const Bounds& bounds, uint32_t id);

  // All that can happen now, except kReceive.
  std::vector<Action> Actions() const;
  // REQUIRES: it is one of those.
  StepResult Do(Action action);
  StepResult Receive(const Envelope& envelope);

  uint32_t id() const { return raft_.self().value(); }
  const Summary& summary() const { return summary_; }
  bool syncing() const { return !drive_.batch(Lane::kLog).empty(); }
  bool within_bounds() const { return summary_.term <= bounds_.terms && summary_.log.size() <= bounds_.entries; }
  // Replicas with equal keys have equal successors. The key leaves out where in its files a replica has stored something.
  uint64_t Key(const Renaming& names) const;

 private:
  using Input = absl::FunctionRef<void(raft::Context&)>;

  // Runs `work` and the batches that are no action of their own. A failed BRAMAH_CHECK becomes a finding.
  StepResult Step(absl::FunctionRef<void(StepResult&)> work);
  void Feed(StepResult& result, Input input);
  void Act(raft::Context& ctx, Action action, StepResult& result);
  void Boot(StepResult& result);
  void Complete(Lane lane, StepResult& result);
  void AdvanceSnapshots(raft::Context& ctx);
  void CarryOut(const Effects& effects, StepResult& result);
  void Send(const Effects::SendOp& send, StepResult& result) const;
  void UpdateSummary();
  uint32_t SyncsUntil(After after) const { return after.log > done_.log ? static_cast<uint32_t>(after.log - done_.log) : 0; }

  Bounds bounds_;
  raft::Raft raft_;
  storage::Storage storage_;
  Drive drive_;
  After done_;
  raft::Snapshot snapshot_;  // the one that raft_ has; index 0: none, as the next
  raft::Snapshot saving_;
  Summary summary_;
  Persistent after_sync_;  // Drive::DurableAfterSync
};

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_REPLICA_H_
