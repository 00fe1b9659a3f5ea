// HolderChecker checks cause.holder: a client that holds a lock outlasts an outage of 40 % of its lease, and so does the command
// that it runs under `bramah lock` [D-120]. The checker has two rules:
//
//   1. When an undisturbed holder is renewed, at least 70 % of its lease is left. That covers such an outage, and the notice
//      that the command gets.
//   2. A holder that goes into jeopardy, or stops its command, has met an outage of more than 40 % of its lease.
//
// The shortest run that breaks the promise: c1 holds a lock with a lease of 12 s, the master pauses for 4 s, and c1 stops its
// command.
//
// A holder is disturbed when a fault begins or ends; when it, a proxy or a replica starts, stops, resumes or is overloaded; when
// the master changes, has committed nothing yet, or its leader lease lapses; and when a KeepAlive, a ping or a proxy's message is
// lost or late. An outage lasts from the first to the last disturbance since rule 1 was last judged. The time that the client
// then takes to find the master is no part of the outage.
//
// Rule 1 is not judged until the holder has been renewed twice since a disturbance, nor in the first sixteenth of a lease after
// the grant. Rule 2 is not judged unless rule 1 was judged before the outage, nor if many of the client's endpoints do not lead
// to the master. Neither rule is judged if renewals need a quorum round, the bound on clock rates is above 1 %, no master has a
// leader lease, the master lacks the session, or the path to the master is cut or slow. Foreign cells are ignored.
#ifndef BRAMAH_SIM_RUN_CHECKS_HOLDER_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_HOLDER_CHECKER_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/check/step.h"
#include "sim/world/world.h"

namespace bramah::sim {

// Times are real unless they are called local.
class HolderChecker {
 public:
  // The line that a program gives to the world when its guard stops a command because a renewal is overdue.
  static constexpr char kStopsCommand[] = "stops its command, because its lease is running out";

  // `world` and `reporter` outlive the checker.
  HolderChecker(const World& world, Reporter* reporter);

  // Call this after each step of a replica or client of the cell under test.
  void AfterStep(ProcessId process, const ProcessStep& step);
  // Takes a line in which a program says what it does. Only kStopsCommand matters.
  void ServiceDid(Time at, ProcessId process, const std::string& what);
  // Sent and Fared follow the messages on which renewals depend.
  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind);
  void Fared(Time at, MessageId id, MessageFate fate);
  // Records a disturbance of the process. A disturbance of a replica or a proxy counts for all clients.
  void Disturb(Time at, ProcessId process);
  // Records a disturbance of all clients, such as the beginning or the end of a fault.
  void DisturbAll(Time at);

 private:
  // What the checker knows of one client, whether it holds a lock or not.
  struct Holder {
    void Disturb(Time at);
    // Returns true if the client has been renewed often enough to have made up for its latest disturbance.
    bool IsSteady() const;

    Time lease_end = 0;          // The local end of the client's lease after its latest step.
    Time held_since = kNever;    // Since when the client has held locks in an active session. kNever if it does not.
    bool margin_judged = false;  // Rule 1 has been judged since `held_since`.
    int renewals = 0;            // The renewals since the client was last disturbed or lost a connection.
    Time outage_began = kNever;  // The first disturbance since rule 1 was last judged. kNever if there was none.
    Time outage_ended = 0;       // The latest disturbance.
  };
  // A message in transit.
  struct Flight {
    ProcessId from;
    ProcessId to;
    Time sent;
  };

  // Follows the master and its leader lease. A change of the master, or a lapse of that lease, disturbs all clients.
  void AfterReplicaStep(ProcessId replica, const ProcessStep& step);
  // Counts the client's renewals, and applies both rules.
  void AfterClientStep(ProcessId client, const ProcessStep& step);
  // Takes the client's lease and locks from the step, and checks a jeopardy or a renewal.
  void FollowLease(ProcessId client, const ProcessStep& step);
  // Checks rule 1. `left` is what remained of the former lease at the renewal.
  void CheckRenewal(Time at, ProcessId client, Duration left, bool was_steady);
  // Checks rule 2. `what` describes the loss for the report. The case is skipped if DetoursOf exceeds `detours_max`.
  void CheckLoss(Time at, ProcessId client, const char* what, int detours_max);

  // Returns why the world or the plan keeps the client from a timely renewal now. Empty if nothing does.
  std::string_view WhyHindered(ProcessId client) const;
  // Returns true if no watched message is overdue, and the client has a quick path to the master, also through each proxy that
  // is up and not paused.
  bool HasQuickPathToMaster(ProcessId client) const;
  // Returns how many replicas and proxies the client may try in vain. INT32_MAX if there is no bound.
  int DetoursOf(ProcessId client) const;
  // Returns the lease that the client has chosen for its session, or else the cell's.
  Duration LeaseOf(ProcessId client) const;
  // Returns true if the process runs at full speed, under its own name, and with a clock within the bound.
  bool RunsNormally(ProcessId process) const;
  // Returns true if `from` can dial `to`, and a round trip between them takes at most `late_`.
  bool IsQuick(ProcessId from, ProcessId to) const;
  Holder& HolderOf(ProcessId client) { return holders_[client - world_.replicas()]; }

  const World& world_;
  Reporter* reporter_;
  Duration lease_;                       // The cell's lease, without any extension for load.
  Duration late_;                        // A message that takes longer is a disturbance.
  std::vector<Holder> holders_;          // One entry for each client, in the order of their numbers.
  std::map<MessageId, Flight> flights_;  // The KeepAlives, their responses, the pings and the Relays in transit.
  ProcessId master_ = 0;                 // The replica that has most recently taken a step as master.
  Epoch epoch_;                          // The epoch of `master_`.
  Time authority_until_ = 0;             // The local end of the leader lease of `master_`. 0 if it has none.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_HOLDER_CHECKER_H_
