// CallChecker: a leader with a healthy majority answers the clients that can reach it, with or without faults elsewhere.
//
// Calls may wait for earlier ones of their client, so each has a deadline from when it is the oldest. That is the time to find
// the master, and more only for what the call was seen to wait for: a lease, the opening of a restored cell, or a full log.
#ifndef BRAMAH_SIM_RUN_LIVENESS_CALLS_H_
#define BRAMAH_SIM_RUN_LIVENESS_CALLS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/liveness/health.h"
#include "sim/world/world.h"

namespace bramah::sim {

class CallChecker {
 public:
  // Both outlive it.
  CallChecker(const World& world, const Health& health) : world_(world), health_(health), waits_(world.plan().clients()) {}

  // A command of the session was overtaken by other entries, and goes through the log again.
  void Rechecked(SessionId session);
  // What is overdue now. `opening_wait`: of a restored cell.
  std::optional<std::string> Look(Duration opening_wait);

 private:
  // Each duration is the longest that was seen, because speeds change.
  struct Wait {
    CallId call;
    Time since = 0;
    Duration lease = 0;
    Duration opening = 0;
    Duration find = 0;
    Duration log = 0;    // for one pass through it
    int64_t passes = 1;
  };

  bool HasWay(ProcessId client, ProcessId leader, Time since) const;
  std::optional<std::string> Judge(ProcessId client, ProcessId leader, Duration opening_wait);

  const World& world_;
  const Health& health_;
  Term term_;  // a new master renews all leases, and has to be found
  std::vector<Wait> waits_;  // by client
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_CALLS_H_
