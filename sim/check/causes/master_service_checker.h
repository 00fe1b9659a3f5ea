// What a master owes a client that has reached it, and whose library would hide the failure by asking again.
// cause.refusal: it does not send away a request of its own epoch.
// cause.feature: it lets a client cache a read while no write is under way, and grants a cache lease to one that owes nothing. It
// holds a write only while some session may owe an acknowledgement, which is why other deadlines may be longer meanwhile.
// cause.session: it answers a repeated KeepAlive as soon as a majority has confirmed a round.
// cache.write_wait: a write that removes no lock waits for a cache lease at most, unless a client caches by its session.
#ifndef BRAMAH_SIM_CHECK_CAUSES_MASTER_SERVICE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_MASTER_SERVICE_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new one.
class MasterServiceChecker {
 public:
  explicit MasterServiceChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);

 private:
  struct Cacher {
    ConnId conn;           // The connection on which the master last renewed the session.
    uint64_t nonce = 0;    // The nonce of the KeepAlive that the master answered last.
    bool settled = false;  // The master holds the session's next KeepAlive, so it has nothing to tell.
  };

  // The master holds this KeepAlive of a session.
  struct Asker {
    ConnId conn;
    uint64_t nonce = 0;
    Time repeated_at = kNever;
  };

  using RequestKey = std::tuple<ConnId, uint64_t, uint64_t>;  // The connection, the session and the request's id.

  static RequestKey KeyOf(const ProcessStep& step, const v1::Request& request);
  void FollowRequests(const ProcessStep& step);
  void FollowTimer(const ProcessStep& step);
  void FollowCachers(const ProcessStep& step);
  bool IsSettled(const ProcessStep& step, uint64_t session) const;
  void CheckRedirects(const ProcessStep& step) const;
  void CheckRepetitions(const ProcessStep& step);
  void JudgeCaching(const ProcessStep& step, bool allowed, const std::string& otherwise) const;
  void CheckCaching(const ProcessStep& step) const;
  void FollowRemovals(const ProcessStep& step);
  void CheckHeldWrite(const ProcessStep& step) const;
  void CheckCacheWait(const ProcessStep& step) const;

  const CauseSettings* settings_;
  std::map<RequestKey, uint64_t> first_epochs_;  // Under a rate limit, the epoch with which each request first arrived.
  // These fields describe the replica before the present step.
  Time serves_until_ = INT64_MIN;  // The end of the master's leader lease, by its own clock.
  Time news_due_ = kNever;         // When the timer that sends invalidations is due, by the master's clock.
  bool overdue_ = false;           // That time has passed.
  bool writing_ = false;
  // These are the ids of the unanswered requests that may remove a node, by session and seq.
  std::map<std::pair<uint64_t, uint64_t>, uint64_t> removals_;
  Time removing_at_ = INT64_MIN;                // There was one until then.
  std::map<uint64_t, Cacher> cachers_;          // The clients that may cache, by session.
  std::map<uint64_t, Asker> askers_;            // The direct clients, by session.
  std::map<uint64_t, uint64_t> newest_nonces_;  // A session waits only for its KeepAlive with this nonce.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_MASTER_SERVICE_CHECKER_H_
