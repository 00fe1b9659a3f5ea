// LeaseCheckers runs the lease checkers that fit one process: those of a replica, of a client, or of a client that runs a proxy.
//
// The lemmas of papers/chubby/lemmas.md prove that leases are safe if each process keeps to certain rules. The lease checkers
// check those rules at the moment when a process makes a promise or relies on one [INV-46, INV-47, INV-48, INV-49]. So they find
// a lease that is too long even in a run in which it does no harm. The checkers of different processes share no state, so
// restores and foreign cells need no special case.
#ifndef BRAMAH_SIM_CHECK_LEASES_LEASE_CHECKERS_H_
#define BRAMAH_SIM_CHECK_LEASES_LEASE_CHECKERS_H_

#include <optional>

#include "sim/check/leases/client_lease_checker.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/proxy_lease_checker.h"
#include "sim/check/leases/replica_lease_checkers.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a process needs a new LeaseCheckers.
class LeaseCheckers {
 public:
  // `proxy` says whether the process, a client, also runs a proxy.
  LeaseCheckers(const LeaseSettings& settings, ProcessName process, bool proxy);

  // Checks a step of the process. Must be called for each of its steps.
  void AfterStep(const ProcessStep& step);

 private:
  std::optional<ReplicaLeaseCheckers> replica_;  // Present if the process is a replica.
  std::optional<ClientLeaseChecker> client_;     // Present if the process is a client.
  std::optional<ProxyLeaseChecker> proxy_;       // Present if that client also runs a proxy.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_LEASE_CHECKERS_H_
