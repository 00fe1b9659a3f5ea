// cause.lock: a lock or handle is lost, in the cell or in its client, only if the application releases or closes it, if somebody
// removes its node, or if its session ends.
#ifndef BRAMAH_SIM_CHECK_CAUSES_LOCK_LOSS_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_LOCK_LOSS_CHECKER_H_

#include <cstdint>
#include <vector>

#include "core/cell/cell.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

class LockLossChecker {
 public:
  LockLossChecker(ClientRequests* requests, Reporter* reporter) : requests_(requests), reporter_(reporter) {}

  // These two take the states before and after each entry.
  void BeforeEntry(const cell::Cell& cell);
  void AfterEntry(Time at, const cell::Cell& cell, const v1::Command& command);
  // Call it before ClientRequests::AfterStep.
  void AfterClientStep(const ProcessStep& step);

 private:
  struct Holding {
    lock::Owner owner;
    Position instance;
    Blob path;
  };

  bool WantsLock(const ClientRecord& record, uint64_t handle) const;
  // Returns the application's id of the handle if the application still uses it, and otherwise 0.
  uint64_t InUse(uint32_t client, HandleId at_master) const;
  bool IsLostForCause(const Holding& holding, const cell::Cell& cell, const v1::Command& command) const;

  ClientRequests* requests_;
  Reporter* reporter_;
  std::vector<Holding> holdings_;  // The locks that were held before the present entry.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_LOCK_LOSS_CHECKER_H_
