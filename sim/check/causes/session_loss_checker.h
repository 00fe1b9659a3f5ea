// cause.session: a session ends only on request, or after a whole lease or grace period in which the world disrupted its client.
// cause.timeout: a session goes into jeopardy, where calls wait or fail, only for such a cause too.
// acl.enforced: a master that was restarted without its superuser closes that principal's sessions.
// cause.feature: a session that takes another over begins only when that one has ended.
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
  // Call it before ClientRequests::AfterStep. `cell` is the newest state of the cell that made the client's session, or null.
  void AfterClientStep(const ProcessStep& step, const cell::Cell* cell);
  // An entry has taken `ended` sessions away.
  void Applied(Time at, const v1::Command& command, size_t ended);
  // `open` has succeeded. `cell` is the newest state of the cell that has made the new session.
  void Opened(Time at, uint32_t client, const v1::Command& open, const cell::Cell& cell);

 private:
  struct Mastership {
    Time began = 0;                         // When this replica became master, by its own clock.
    std::map<SessionId, Time> keeps_until;  // The master has to keep each session at least until then, by its own clock.
    Epoch epoch;
  };
  struct LocalLease {
    Time end = 0;         // The end of the client's lease, by its own clock.
    Duration length = 0;  // The longest lease that the client was granted.
    Time renewed_at = 0;  // When the lease was last renewed, in real time.
    Time asked_at = 0;    // The real time of the previous renewal, which preceded the request for the last.
  };

  Duration LeaseOf(const ProcessStep& step, SessionId session) const;
  void CheckSuperusers(const ProcessStep& step);
  void CheckClosing(const ProcessStep& step, SessionId session);
  void CheckJeopardy(const ProcessStep& step);
  void CheckGivingUp(const ProcessStep& step);

  const CauseSettings* settings_;
  ClientRequests* requests_;
  LastDisruption disrupted_;
  Reporter* reporter_;
  std::vector<Mastership> masters_;       // The latest mastership of each replica, by its id.
  std::vector<LocalLease> leases_;        // The lease of each client, by its number.
  std::set<SessionId> closed_;            // The sessions that any master has closed.
  std::set<uint32_t> without_superuser_;  // The replicas that were restarted without a superuser.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_
