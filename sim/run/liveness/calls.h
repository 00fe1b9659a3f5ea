// CallChecker: a leader with a healthy majority answers the clients that can reach it, with or without faults elsewhere.
//
// Calls may wait for earlier ones of their client, so each has a deadline from when it is the oldest. That is the time to find
// the master, and more only for what the call was seen to wait for: a lease, the opening of a restored cell, or a full log. The
// library's own calls have the same deadline. Two rules cover all queues, wherever they are:
// - The deadline begins anew whenever an older request, of any client, is answered. There are only finitely many of those.
// - It pauses while the leader has entries and commits none of them. MajorityChecker decides how long that may last.
#ifndef BRAMAH_SIM_RUN_LIVENESS_CALLS_H_
#define BRAMAH_SIM_RUN_LIVENESS_CALLS_H_

#include <cstdint>
#include <deque>
#include <map>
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
  // Records the client's requests, and in a plan with a rate limit the connections that it gives up as silent.
  void Stepped(ProcessId client, const Effects& effects);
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
    Time moved_at = 0;        // When an older request was last answered.
    Duration stalled = 0;     // For so long since then, the leader has committed nothing of its entries.
    int64_t places_lost = 0;  // So often a slow link has cost the call its place at the rate limiter.
  };

  struct Unanswered {
    CallId id;
    v1::CommandKind kind;
    std::string path;
  };
  struct Client {
    std::deque<Unanswered> calls;  // oldest first; without those that wait for a lock, which takes as long as its holder likes
    int64_t open = 0;              // The number of unanswered calls, including those that wait for a lock.
    std::map<uint64_t, Time> sent;  // When each unanswered request was first sent, by its id.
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

  const World& world_;
  const Health& health_;
  Reporter* reporter_;
  Term term_;  // a new master renews all leases, and has to be found
  Time looked_at_ = 0;
  LogIndex commit_;       // The leader's commit index at that time.
  Duration stalled_ = 0;  // The time between the latest two looks, if the leader has entries and has committed none in it.
  std::vector<Client> clients_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_CALLS_H_
