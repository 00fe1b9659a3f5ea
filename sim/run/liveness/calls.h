// CallChecker: a leader with a healthy majority answers the clients that can reach it, with or without faults elsewhere.
//
// Calls may wait for earlier ones of their client, so each has a deadline from when it is the oldest. That is the time to find
// the master, and more only for what the call was seen to wait for: a lease, the opening of a restored cell, or a full log. The
// library's own calls have the same deadline. A call that passes it is slow, as it may be behind any queue. It is a violation
// only at kStuckFactor times the deadline.
#ifndef BRAMAH_SIM_RUN_LIVENESS_CALLS_H_
#define BRAMAH_SIM_RUN_LIVENESS_CALLS_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/run/liveness/health.h"
#include "sim/world/world.h"

namespace bramah::sim {

class CallChecker {
 public:
  // All arguments outlive this object.
  CallChecker(const World& world, const Health& health, Reporter* reporter)
      : world_(world), health_(health), reporter_(reporter), clients_(world.plan().clients()) {}

  // Of a plan's own operations and of services alike.
  void Called(ProcessId client, const Call& made, std::string_view path);
  void Answered(ProcessId client, CallId call);
  // Each page of a listing has its own deadline. The refusal of a full replica is a response, which cause.refusal judges.
  void Delivered(ProcessId from, ProcessId client, const Message& message);
  void Crashed(ProcessId client) { Of(client) = {}; }
  // A command of the session was overtaken by other entries, and goes through the log again.
  void Rechecked(SessionId session);
  // The session's calls now wait for its end, even if its client has not heard of that.
  void BeganToClose(ProcessId master, SessionId session);
  // Reports what is overdue now as a violation of `checker`. The waits are those of a restored cell, on each port.
  void Look(CheckerIndex checker, Duration opening_wait, Duration zookeeper_opening_wait);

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

  struct Unanswered {
    CallId id;
    v1::CommandKind kind;
    std::string path;
  };
  struct Client {
    std::deque<Unanswered> calls;  // oldest first; without those that wait for a lock, which takes as long as its holder likes
    int64_t open = 0;              // The number of unanswered calls, including those that wait for a lock.
    Wait wait;
    Wait zookeeper;  // for the next response on any connection
    std::pair<SessionId, Term> closing;  // by the master of that term
  };

  Client& Of(ProcessId client) { return clients_[client - world_.replicas()]; }
  bool HasWay(ProcessId client, ProcessId leader, Time since) const;
  void JudgeGrants(CheckerIndex checker, ProcessId client);
  std::optional<Unanswered> OldestOf(ProcessId client);
  Duration WaitForLeases(ProcessId client, const replica::ServerView& master);
  void Judge(CheckerIndex checker, ProcessId client, ProcessId leader, Duration opening_wait);
  void JudgeZooKeeper(CheckerIndex checker, ProcessId client, ProcessId leader, Duration opening_wait);
  // Reports a wait that has passed `deadline`: as slow, or as a violation, which ends the wait.
  void ReportLate(CheckerIndex checker, Wait& wait, Duration deadline, std::string what);

  const World& world_;
  const Health& health_;
  Reporter* reporter_;
  Term term_;  // a new master renews all leases, and has to be found
  std::vector<Client> clients_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_CALLS_H_
