// SessionLossChecker checks that a session is lost, or put in jeopardy, only for a cause [INV-50]. A disruption is a fault that
// keeps a client from reaching a master; see LastDisruption.
//
// cause.session: a session ends only on request, or after a lease or grace period in which its client was disrupted.
//   Broken by: a replica becomes master at 10 s, and at 21 s closes a session whose lease is 12 s.
// cause.timeout: a session goes into jeopardy only when its lease has ended, and only if its client was disrupted.
//   Broken by: no fault is injected, yet the master answers a KeepAlive only after the client's lease has ended.
// acl.enforced: a master that was restarted without its superuser closes that principal's sessions.
//   Broken by: the superuser opens a session, all replicas restart without a superuser, and the new master keeps the session.
// cause.feature/takeover_ends_former: a session that takes another over begins only when the former session has ended.
//   Broken by: OPEN_SESSION with `takes_over` succeeds while the cell still has the former session.
//
// The checker counts these cases as not judged:
//   - A deposed master closes the session of an undisrupted client. The client's KeepAlives go to the new master.
//   - An undisrupted client goes into jeopardy at the end of its lease, in a plan whose bound on clock drift can explain that.
// It does not look at ZooKeeper's sessions, which zk.session checks. It accepts a closing after the lease if no client has the
// session any more. It accepts any jeopardy of a session that is being ended, or in a step that tells the client of its clock.
#ifndef BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// One checker serves all processes of a cell. Each parameter `at` is a real time.
class SessionLossChecker {
 public:
  // `settings`, `requests` and `reporter` must outlive the checker. The checker adds to `requests` the ends of sessions that it
  // has accepted: those that a client's library decides on, and those of a former superuser.
  SessionLossChecker(const CauseSettings* settings, ClientRequests* requests, LastDisruption disrupted, Reporter* reporter);

  // Records whether the replica has started with a superuser.
  void ReplicaBooted(Time at, uint32_t replica);
  // Checks the sessions that the step closes, and records the leases that it grants. The replica must be ready.
  void AfterReplicaStep(const ProcessStep& step);
  // Checks a client that goes into jeopardy or gives up its session. Must be called before ClientRequests::AfterStep.
  // `cell` is the newest state of the cell that made the client's session, or null.
  void AfterClientStep(const ProcessStep& step, const cell::Cell* cell);
  // Checks an applied `command` that has removed `ended` sessions from the cell.
  void Applied(Time at, const v1::Command& command, size_t ended);
  // Checks an OPEN_SESSION call that has succeeded. `cell` is the newest state of the cell that has made the new session.
  void Opened(Time at, uint32_t client, const v1::Command& open, const cell::Cell& cell);

 private:
  // One period in which a replica is master. Times are by that replica's clock.
  struct Mastership {
    // Records that the master must keep `session` at least until `until`.
    void MustKeep(SessionId session, Time until);
    // Returns the earliest time at which the master may close `session` unasked. `lease` is the length of its lease.
    Time EarliestClosing(SessionId session, Duration lease) const;

    Time began = 0;                         // When the replica became master.
    std::map<SessionId, Time> keeps_until;  // For each session, the latest end of a lease that this master owes it.
    Epoch epoch;                            // The master's epoch.
  };
  // A client's own view of its lease, as of its previous step.
  struct LocalLease {
    Time end = 0;         // The end of the lease, by the client's clock.
    Duration length = 0;  // The longest lease that the session was granted.
    Time renewed_at = 0;  // When the lease was last renewed, in real time.
    Time asked_at = 0;    // The real time of the renewal before that. The client asked for the last renewal no earlier.
  };

  // Returns the length of the lease that the session has chosen, or else the plan's.
  Duration LeaseOf(const ProcessStep& step, SessionId session) const;
  // Returns whether anybody has asked to end the session, or a master has closed it.
  bool IsEnding(SessionId session) const;
  // Returns whether another replica has become master in a later epoch.
  bool IsDeposed(const Mastership& master) const;
  // Checks that a new master without a superuser closes all sessions that have a superuser's rights.
  void CheckSuperusers(const ProcessStep& step);
  // Records the leases that a master owes for the KeepAlives that it answers in this step.
  void RecordRenewals(const ProcessStep& step);
  // Checks a master's decision to close a session.
  void CheckClosing(const ProcessStep& step, SessionId session);
  // Returns whether the plan's bound on clock drift can explain that a lease of this length is renewed too late.
  bool DriftCanUseUpMargin(Duration lease_length) const;
  // Checks a client that goes into jeopardy in this step.
  void CheckJeopardy(const ProcessStep& step);
  // Checks a client whose library ends its session although the application has not asked for that.
  void CheckGivingUp(const ProcessStep& step);

  const CauseSettings* settings_;
  ClientRequests* requests_;
  LastDisruption disrupted_;
  Reporter* reporter_;
  std::vector<Mastership> masters_;       // The latest mastership of each replica, by its id.
  std::vector<LocalLease> leases_;        // The lease of each client, by its number.
  std::set<SessionId> closed_;            // The sessions that a master has closed, and that may therefore expire.
  std::set<uint32_t> without_superuser_;  // The replicas that were restarted without a superuser.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_SESSION_LOSS_CHECKER_H_
