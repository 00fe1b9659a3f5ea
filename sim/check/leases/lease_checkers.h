// LeaseCheckers: checks each premise of a lease at the moment when one process makes or accepts the promise. The checkers of
// different processes share no state, so restores and foreign cells need no special case.
#ifndef BRAMAH_SIM_CHECK_LEASES_LEASE_CHECKERS_H_
#define BRAMAH_SIM_CHECK_LEASES_LEASE_CHECKERS_H_

#include <optional>

#include "sim/check/leases/client_lease_checker.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/proxy_lease_checker.h"
#include "sim/check/leases/replica_lease_checkers.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a process needs a new one.
class LeaseCheckers {
 public:
  // `proxy` says whether the process, a client, also runs a proxy.
  LeaseCheckers(const LeaseSettings& settings, ProcessName process, bool proxy);

  void AfterStep(const ProcessStep& step);

 private:
  std::optional<ReplicaLeaseCheckers> replica_;
  std::optional<ClientLeaseChecker> client_;
  std::optional<ProxyLeaseChecker> proxy_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_LEASE_CHECKERS_H_
