// Grants: grants the excuses of sim/check/excuses.h, for what the plan and the world have done. Nothing else grants one.
#ifndef BRAMAH_SIM_RUN_GRANTS_H_
#define BRAMAH_SIM_RUN_GRANTS_H_

#include "sim/base/local_clock.h"
#include "sim/check/reporter.h"
#include "sim/plan/plan.pb.h"
#include "sim/world/event_queue.h"

namespace bramah::sim {

class Grants {
 public:
  // Both arguments outlive this object.
  Grants(const v1::Plan& plan, Reporter* reporter);

  void ClockChanged(Time at, ProcessId process, const LocalClock& clock);
  void DiskRotted(Time at, ProcessId replica) { reporter_->Grant(Excuse::kDamagedDisk, Subject::Replica(replica + 1), at); }
  // The replica starts, and none of its files is damaged.
  void DiskIsSound(Time at, ProcessId replica) { reporter_->Revoke(Excuse::kDamagedDisk, Subject::Replica(replica + 1), at); }
  void DiskLost(Time at, ProcessId replica);
  // A replica has acted on an operator's mistake before the world delivered any evidence to it.
  void Forked(Time at) { reporter_->Grant(Excuse::kUndetectableMistake, Subject::Cell(), at); }
  // The old cell is over, and its backup is about to be judged; then it has been. A complete backup has no excuse.
  void Restoring(Time at, bool is_complete);
  void Restored(Time at) { reporter_->Revoke(Excuse::kLossyRestore, Subject::Cell(), at); }
  // Whether the client still has a lease from a forked cell that a restore has replaced.
  void ReliesOnFork(Time at, uint32_t client, bool relies);
  // Faults have ended, the cell needs a restore because of the plan's mistakes, and it gets none.
  void NobodyRestores(Time at) { reporter_->Grant(Excuse::kLostQuorum, Subject::Cell(), at); }
  // Maintenance is due, and no client takes an operator's commands.
  void NobodyOperates(Time at) { reporter_->Grant(Excuse::kNoOperator, Subject::Cell(), at); }
  // Whether the ZooKeeper client of "cM" trusts its session only because the world has delayed a frame; see LateFrames.
  void TrustsLateFrame(Time at, uint32_t client, bool trusts);

 private:
  const v1::Plan& plan_;
  Reporter* reporter_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_GRANTS_H_
