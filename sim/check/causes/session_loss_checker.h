// cause.session: a session ends only on request, or after a whole lease or grace period in which the world disrupted its client.
// Time that the master's timers spent in its own queue does not count towards that lease [D-106].
// cause.timeout: a session goes into jeopardy, where calls wait or fail, only for such a cause too.
// acl.enforced: a master that was restarted without its superuser closes that principal's sessions.
#ifndef BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

class SessionLossChecker {
 public:
  SessionLossChecker(const CauseSettings* settings, ClientRequests* requests, LastDisruption disrupted, Reporter* reporter);

  void ReplicaBooted(Time at, uint32_t replica);
  void AfterReplicaStep(const ProcessStep& step);
  // `cell`: the newest state of the cell that made the client's session, or null. Before ClientRequests::AfterStep.
  void AfterClientStep(const ProcessStep& step, const cell::Cell* cell);
  // An entry has taken `ended` sessions away.
  void Applied(Time at, const v1::Command& command, size_t ended);

 private:
  struct Mastership {
    Time began = 0;                         // local, as the next
    std::map<SessionId, Time> keeps_until;  // at least
    std::map<Time, Time> queued = {};       // by when a timer was due: until when it waited

    Duration QueuedSince(Time since) const;
  };
  struct LocalLease {
    Time end = 0;         // local
    Duration length = 0;  // the longest
    Time renewed_at = 0;  // real, as the next
    Time asked_at = 0;    // the renewal before: the request for the latest one followed it
  };

  Duration LeaseOf(const ProcessStep& step, SessionId session) const;
  bool WasDisrupted(uint32_t client, Time since) const;
  void CheckSuperusers(const ProcessStep& step);
  void CheckClosing(const ProcessStep& step, SessionId session);
  void CheckJeopardy(const ProcessStep& step);
  void CheckGivingUp(const ProcessStep& step);

  const CauseSettings* settings_;
  ClientRequests* requests_;
  LastDisruption disrupted_;
  Reporter* reporter_;
  std::vector<Mastership> masters_;  // by number, as the next
  std::vector<LocalLease> leases_;
  std::set<SessionId> closed_;            // by any master
  std::set<uint32_t> without_superuser_;  // replicas that were restarted without the option
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_
