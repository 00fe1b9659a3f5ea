// MasterServiceChecker checks what a master owes a client that has reached it. The client's library would hide each of these
// failures by asking again or by waiting. A session is called settled if it owes no acknowledgement of an invalidation.
//
//   cause.refusal
//     A master does not answer a request or KeepAlive of its own epoch with NOT_MASTER or WRONG_EPOCH.
//     Broken by: the master of epoch 7 answers a KeepAlive of epoch 7 with NOT_MASTER.
//     Not judged if a rate limit may have delayed a copy of the request that named another epoch.
//   cause.feature/cache_lease
//     A master grants a cache lease to a settled session.
//     Broken by: the master holds a session's KeepAlive, and answers its Ping without a cache lease.
//   cause.feature/cacheable_read
//     A master lets a settled session cache the contents that it reads.
//     Broken by: no write is under way, and the response to a read allows no caching.
//     Not judged for a read of more than contents, for which an Acquire may be waiting, or if a write begins in the same step.
//   cause.feature/held_write
//     A master holds a write only while some session may owe an acknowledgement. Other checkers rely on this rule, for they
//     allow more time while a write is held.
//     Broken by: all sessions are settled, and the master goes on holding a write.
//     A breach is not judged in the instant in which the write is first held, or in a cell with proxies.
//   cache.write_wait
//     A write waits no longer than a cache lease lasts, counted from the end of the master's latest stall.
//     Broken by: with an election timeout of 1 s, the master holds a write for 2 s.
//     A longer wait is not judged if the master's timer is overdue, if a client caches for as long as its session lasts, or if
//     the write may be a removal or wait behind one.
//
// The rules apply only while the master serves within its leader lease and is not handing over. The first three leave out the
// clients of proxies, and cache_lease and cacheable_read apply only while no write is under way. A breach of a rule of
// cause.feature is not judged if an invalidation may be waiting unseen: with quorum reads, with a limit on a session's cache, or
// while the master's timer is overdue.
//
// Something waits "unseen" if it waits inside the master and neither a message nor the master's view shows that. An Acquire that
// would only join a queue is one case: the master holds it back for the next command [D-71], and `held_since` leaves it out.
#ifndef BRAMAH_SIM_CHECK_CAUSES_MASTER_SERVICE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_MASTER_SERVICE_CHECKER_H_

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker. Times are by the replica's clock.
class MasterServiceChecker {
 public:
  // `settings` must outlive the checker.
  explicit MasterServiceChecker(const CauseSettings* settings) : settings_(settings) {}

  // REQUIRES: the replica is ready.
  void AfterStep(const ProcessStep& step);

 private:
  // The latest response to a KeepAlive of a session.
  struct LastRenewal {
    ConnId conn;           // The connection on which the response went. None if the response was a failure.
    uint64_t nonce = 0;    // The nonce of the KeepAlive that it answered.
    bool settled = false;  // The master holds the session's next KeepAlive, so it has no invalidation for the session.
  };

  // Identifies a request, of which several copies may arrive.
  struct RequestKey {
    ConnId conn;
    uint64_t session;
    uint64_t id;
    friend std::strong_ordering operator<=>(const RequestKey&, const RequestKey&) = default;
  };

  // Identifies a command that may remove a node.
  struct RemovalKey {
    uint64_t session;
    uint64_t seq;  // The command's sequence number. 0 for the end of a session that the master is closing.
    friend std::strong_ordering operator<=>(const RemovalKey&, const RemovalKey&) = default;
  };

  // REQUIRES: `request` is the step's input.
  static RequestKey KeyOf(const ProcessStep& step, const v1::Request& request);

  // These functions update the fields.
  void FollowRequests(const ProcessStep& step);
  void FollowTimer(const ProcessStep& step);
  void FollowRemovals(const ProcessStep& step);
  // Records the step's request if it may remove a node. Returns whether an earlier copy of it is still unanswered.
  bool NoteRemovalRequest(const ProcessStep& step);
  void FollowRenewals(const ProcessStep& step);
  // Follows what the received message shows about its session's state.
  void FollowSettling(const Transmission& received);
  // Returns whether no write is under way, and the session is settled on the connection of the step's message.
  bool IsSettled(const ProcessStep& step, uint64_t session) const;

  // These functions check the rules, in the order of the list above.
  void CheckRedirects(const ProcessStep& step) const;
  void CheckCacheLease(const ProcessStep& step, const v1::Ping& ping) const;
  void CheckCacheableRead(const ProcessStep& step, const v1::Request& request) const;
  void CheckHeldWrite(const ProcessStep& step) const;
  void CheckWriteWait(const ProcessStep& step) const;

  // Reports if a response with `code` on the connection `to` sends away the step's message, which named `epoch`, without cause.
  static void CheckNotRedirected(const ProcessStep& step, ConnId to, uint64_t epoch, v1::Code code);
  // Counts a case of a rule of cause.feature. Reports `message` under `clause` unless the rule was `kept`, or an invalidation may
  // be waiting unseen.
  void JudgeCaching(const ProcessStep& step, bool kept, std::string_view clause, const std::string& message) const;

  const CauseSettings* settings_;
  Time serves_until_ = INT64_MIN;  // The end of the master's leader lease after its latest step. INT64_MIN unless it serves.
  Time timer_due_ = kNever;        // When the timer that sends invalidations is due. kNever if it is not armed.
  bool timer_overdue_ = false;     // That time had passed when the present step began.
  Time stalled_until_ = INT64_MIN;  // The latest step that came more than half an election timeout after the timer was due.
  bool writing_ = false;           // A write was held or not yet applied before the present step.
  std::map<RequestKey, uint64_t> first_epochs_;  // Under a rate limit, the epoch with which each request first arrived.
  std::map<RemovalKey, uint64_t> removals_;      // The request id of each unfinished command that may remove a node.
  Time removing_at_ = INT64_MIN;                 // The time of the latest step that began with such a command.
  std::map<uint64_t, LastRenewal> renewals_;     // By session. A session without an element may owe an acknowledgement.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_MASTER_SERVICE_CHECKER_H_
