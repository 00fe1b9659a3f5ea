// event.delivery, while faults last: each change reaches each handle that watches it within a few round trips, unless the world
// disrupts its client. After a disruption, that time begins when the master answers a KeepAlive again [Chubby §2.5, D-22].
// In the same time, the library gives back a lock that it has only kept, and for which another handle waits [C-49].
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_EVENT_DEADLINE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_EVENT_DEADLINE_CHECKER_H_

#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "sim/check/applied_entry.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/causes/node_changes.h"

namespace bramah::sim {

// Each start of a client needs a new one. Times are real.
class EventDeadlineChecker {
 public:
  EventDeadlineChecker(const CauseSettings* settings, LastDisruption disrupted)
      : settings_(settings), disrupted_(std::move(disrupted)) {}

  // `cell` is the state after the entry, and `session` is the client's.
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change, SessionId session);
  // `epoch` is that of the latest master.
  void AfterStep(const ProcessStep& step, const ClientRecord& record, Epoch epoch);
  // Follows AfterStep. `cell` is the newest state of the client's cell.
  void CheckKeptLocks(const ProcessStep& step, const ClientRecord& record, const cell::Cell& cell);

 private:
  struct Owed {
    Time at;
    SessionId session;
    HandleId handle;  // These are the master's ids, here and below.
    v1::EventKind kind;
    uint64_t number;  // The generation or position of the change.
  };

  void Follow(const ProcessStep& step, Epoch epoch);
  Duration Allowed() const;
  bool IsTold(const Owed& owed, const client::Watch& watch) const;

  const CauseSettings* settings_;
  LastDisruption disrupted_;
  std::deque<Owed> owed_;
  std::optional<Owed> omitted_;  // Its entry has raised no event. That of a later change would hide the loss.
  std::map<std::pair<HandleId, v1::EventKind>, uint64_t> locks_told_;  // The position in the latest event of a lock.
  std::map<std::pair<HandleId, Position>, Time> wanted_since_;         // The kept locks, each with its generation.
  std::pair<uint64_t, uint64_t> answered_;  // The session and nonce of the latest KeepAlive that was answered.
  Time next_look_ = 0;
  Time lost_at_ = -1;                                                  // The client was told that lock events may be lost.
  std::map<uint64_t, uint64_t> rereads_;                               // The id of each handle's unanswered GET_STAT.
  Time served_since_ = kNever;                                         // The client has had the master since then.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_EVENT_DEADLINE_CHECKER_H_
