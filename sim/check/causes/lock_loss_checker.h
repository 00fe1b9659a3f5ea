// LockLossChecker checks that nobody loses a lock or a handle without a cause.
//
//   cause.lock  A lock is lost, in the cell or in its client, only if the application releases it or gives up its handle, if
//               somebody has asked to remove its node, or if its session ends. The cell closes a handle only if the application
//               no longer uses it.
//
// Broken by: an application acquires a lock, and its library sends a Release that the application has not asked for.
//
// A Release or Close is exempt if its session is no longer that of any client, for the checker does not know what that
// application wanted.
#ifndef BRAMAH_SIM_CHECK_CAUSES_LOCK_LOSS_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_LOCK_LOSS_CHECKER_H_

#include <cstdint>
#include <vector>

#include "core/cell/cell.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// One checker serves the whole cell.
class LockLossChecker {
 public:
  // `requests` and `reporter` must outlive the checker.
  LockLossChecker(ClientRequests* requests, Reporter* reporter) : requests_(requests), reporter_(reporter) {}

  // Call these two for each entry, with the state before it and after it, respectively. `at` is the real time.
  void BeforeEntry(const cell::Cell& cell);
  void AfterEntry(Time at, const cell::Cell& cell, const v1::Command& command);
  // Checks each lock that the client's library drops. Call it before ClientRequests::AfterStep.
  void AfterClientStep(const ProcessStep& step);

 private:
  // One holder of one lock.
  struct Holding {
    lock::Owner owner;
    Position instance;  // The instance number of the locked node.
    Blob path;          // The path of that node, which may be gone after the entry.
  };

  // Returns whether the application holds a lock through `handle`, which is its own id, and nothing that any application has
  // asked for would take that lock away.
  bool WantsLock(const ClientRecord& record, uint64_t handle) const;
  // Returns the application's id of the handle if the application still uses it. Returns 0 otherwise, and if `client` is 0.
  uint64_t HandleInUse(uint32_t client, HandleId at_master) const;
  // Returns whether `command` was entitled to end the holding. `cell` is the state after the command.
  bool IsLostForCause(const Holding& holding, const cell::Cell& cell, const v1::Command& command) const;

  ClientRequests* requests_;
  Reporter* reporter_;
  std::vector<Holding> holdings_;  // The locks that were held before the present entry.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_LOCK_LOSS_CHECKER_H_
