// ClientLeaseChecker checks that a client relies on its session and its cache for no longer than the master's responses justify
// [L2, L7, A-12]. A lease rests on a delivered response. It counts from the first transmission of the request, and is shortened
// by the drift. A request justifies nothing if it was sent while the clock was unreliable, or before the latest news of the
// clock.
//
// lease.session: the client's lease ends no later than that. If its lease had ended when it learnt of a failover, it believes in
//   a lock that it held or had asked for only after the new master has answered a read through that handle [L5].
//   Broken by: a client sends a KeepAlive twice, and counts its lease from the second transmission.
// lease.cache: the client answers from its cache only within its session's lease and its cache lease.
//   Broken by: a client's cache lease ends, and the next read is still a cache hit.
//
// A client whose KeepAlives do not say that it uses cache leases may use its cache for its whole session lease. A claim that has
// already ended is not checked.
#ifndef BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_

#include <map>
#include <set>

#include "core/client/client.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/request_times.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new checker. All times are by the client's clock.
class ClientLeaseChecker {
 public:
  explicit ClientLeaseChecker(const LeaseSettings& settings) : settings_(settings) {}

  // Checks a step of the client. `view` is its state after the step.
  void AfterStep(const LocalStep& step, const client::ClientView& view);

 private:
  // Forgets what a new session, or news of the clock, makes void.
  void ForgetVoidLeases(const LocalStep& step, SessionId session);
  // Extends the justified leases by what a received message grants.
  void Received(const Message& message);
  // Records a message that the client sends.
  void Sent(const LocalStep& step, const Message& message);
  // Keeps `acquires_` and `reads_` up to date with a request that the client sends.
  void FollowRequest(const v1::Request& request);
  // Keeps `acquires_` and `unverified_` up to date with a response that the client receives.
  void FollowReply(const v1::Reply& reply);
  // A handle has no lock to verify once all that it had asked for is refused or undone.
  void ForgetIfUnasked(HandleId handle);
  // Checks that the client believes in no unverified lock. Must be called before the step's message extends `lease_end_`.
  void CheckBeliefs(const LocalStep& step, const client::ClientView& view);
  // Checks a call that the client answers from its cache.
  void CheckCacheHit(const LocalStep& step, const CoreEvent& hit) const;
  // Returns until when the responses allow the client to use its cache.
  Time CacheEnd() const;

  LeaseSettings settings_;
  RequestTimes sent_;  // When each request for a lease was first sent.
  SessionId session_;  // The client's latest session.
  Epoch epoch_;        // The latest epoch that the client has learnt of.
  // The next three fields name handles as the master does, not as the application does.
  std::map<uint64_t, HandleId> acquires_;  // The requests for a lock that were neither refused nor undone, by id.
  std::set<HandleId> unverified_;          // The handles whose locks an earlier master may have removed unnoticed.
  std::map<uint64_t, HandleId> reads_;     // The reads whose responses will verify such a handle, by request id.
  Time lease_end_ = kLongAgo;              // The latest end of the session's lease that the delivered responses justify.
  Time cache_lease_end_ = kLongAgo;        // The latest end of the cache lease that they justify.
  bool needs_cache_lease_ = false;         // Whether the client has told the master that it uses cache leases.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_CLIENT_LEASE_CHECKER_H_
