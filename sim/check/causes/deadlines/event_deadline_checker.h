// EventDeadlineChecker checks event.delivery during the run, while faults last. Each change of a node must reach each handle that
// watches it within a few round trips (see DeliveryTimeMax), unless the world disrupts the client. After a disruption, that time
// begins when the master answers a KeepAlive again [Chubby §2.5, D-22]. Within the same time, the library must give back a lock
// that it has kept after the application released it, if another handle waits for that lock [C-49].
//
// The shortest run that breaks the promise: a client watches /f, another client writes /f, and the watcher gets no event,
// although the master keeps answering its KeepAlives.
//
// An event is not judged if its handle is no longer open when the event falls due. The checker also allows the following:
// - A handle gets no event for its own change [D-23], and no handle of a session gets one for that session's batch.
// - One event may stand for several changes, and the events of a lock may be lost in a failover or a queue overflow.
// - The deadline waits while the library has a request in flight whose reply may tell it of the change, or any call on a kept
//   lock's handle. The liveness checkers judge how long a request may take.
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_EVENT_DEADLINE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_EVENT_DEADLINE_CHECKER_H_

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "sim/check/applied_entry.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/causes/node_changes.h"

namespace bramah::sim {

// Each start of a client needs a new checker. All times are real, and all stored handle ids are the master's (see AtMaster).
class EventDeadlineChecker {
 public:
  // `settings` must outlive the checker.
  EventDeadlineChecker(const CauseSettings* settings, LastDisruption disrupted)
      : settings_(settings), last_disruption_(std::move(disrupted)) {}

  // Records the events that the client is owed for one node that the entry has changed. `cell` is the state after the entry, and
  // `session` is the client's.
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change, SessionId session);
  // Checks the events that have fallen due by this step of the client. `epoch` is that of the latest master.
  void AfterStep(const ProcessStep& step, const ClientRecord& record, Epoch epoch);
  // Checks the locks that the library has kept. Call it after AfterStep. `cell` is the newest state of the client's cell.
  void CheckKeptLocks(const ProcessStep& step, const ClientRecord& record, const cell::Cell& cell);

 private:
  // An event that a handle must get.
  struct OwedEvent {
    Time at;  // When the change was applied.
    SessionId session;
    HandleId handle;
    v1::EventKind kind;
    uint64_t number;  // The generation or position of the change. An event with a higher number also tells of this change.
  };

  // The events of one kind on one handle.
  struct Subscription {
    HandleId handle;
    v1::EventKind kind;
    friend auto operator<=>(const Subscription&, const Subscription&) = default;
  };

  // A lock that the cell counts for a handle, although the application does not hold it.
  struct KeptLock {
    HandleId handle;
    Position generation;
    friend auto operator<=>(const KeptLock&, const KeptLock&) = default;
  };

  // Identifies a KeepAlive. A later KeepAlive of the client compares greater.
  struct KeepAliveId {
    uint64_t session;
    uint64_t nonce;
    friend auto operator<=>(const KeepAliveId&, const KeepAliveId&) = default;
  };

  // Records `event` as owed, and notes whether the entry has raised it in the cell.
  void Owe(const AppliedEntry& entry, const OwedEvent& event);
  // Records the events of locks, and the notices of lost events, that the step gives to the application.
  void FollowEvents(const ProcessStep& step);
  // Updates `rereads_`.
  void FollowRereads(const ProcessStep& step);
  // Updates `served_since_`.
  void FollowService(const ProcessStep& step, Epoch epoch);

  // Returns the time that an event may take while the master serves the client.
  Duration DeliveryTimeMax() const;
  // Returns whether the master has served the client without a disruption since before the time `since`.
  bool IsServedSince(const ProcessStep& step, Time since) const;
  // Returns whether the application has been told of the change, or need not be told any more.
  bool IsTold(const OwedEvent& owed, const client::Watch& watch) const;
  // Returns whether the library waits for a reply that may tell it of the change.
  bool AwaitsReply(const OwedEvent& owed, const client::Watch& watch, const ClientRecord& record) const;
  void CheckDueEvents(const ProcessStep& step, const ClientRecord& record);

  const CauseSettings* settings_;
  LastDisruption last_disruption_;

  std::deque<OwedEvent> owed_;  // The events that have not been judged yet, oldest first.
  // An owed event that its entry has not raised in the cell. The client's next step reports it, because the event of a later
  // change would hide the loss by the time of the deadline.
  std::optional<OwedEvent> not_raised_;
  std::map<Subscription, uint64_t> lock_events_told_;  // The position in the latest event of a lock.
  Time events_lost_at_ = -1;  // When the application was last told that events may have been lost. Negative if it never was.
  // The request id of each unanswered GET_STAT, by its handle. The library sends one to find the changes that it has missed.
  std::map<uint64_t, uint64_t> rereads_;

  KeepAliveId last_answered_ = {};  // The latest KeepAlive that the master has granted.
  // When the master granted the first KeepAlive after the latest disruption. kNever after a refusal, or without an active
  // session.
  Time served_since_ = kNever;

  std::map<KeptLock, Time> wanted_since_;  // When CheckKeptLocks first saw a waiter for each kept lock.
  Time next_lock_check_ = 0;               // CheckKeptLocks does nothing before this time.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_EVENT_DEADLINE_CHECKER_H_
