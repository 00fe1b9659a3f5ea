// CacheHitChecker checks that a client uses its cache. A client that never did would be slow, but still correct.
//
//   cause.feature/cache_hit  If the master has let a client cache a read, the client answers the same read again without a
//                            message, for as long as its cache lease runs.
//
// Broken by: a client reads /f, the master lets it cache the response, and the client sends its next read of /f to the master.
//
// The checker forgets all cached reads whenever the client may have dropped any: when a KeepAlive's response brings an
// invalidation or another item, while the client changes something itself, at a failover, and while the session is not active.
// It ignores stale reads, reads with a sequencer, and partial listings of a directory.
// A step is not judged if the cache may be full, or if the client has another call open, for which the read may wait.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CACHE_HIT_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CACHE_HIT_CHECKER_H_

#include <compare>
#include <cstdint>
#include <set>
#include <string>

#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new checker.
class CacheHitChecker {
 public:
  // `record` still has the calls that the step answers.
  void AfterStep(const ProcessStep& step, const ClientRecord& record);

 private:
  // The fields of a command that make two reads the same.
  struct Read {
    v1::CommandKind kind;
    uint64_t handle;
    std::string path;
    bool with_stat;
    friend std::strong_ordering operator<=>(const Read&, const Read&) = default;
  };

  static Read ReadOf(const v1::Command& command);
  // Follows the client's own changes and its epoch. Returns whether the client may have dropped anything from its cache.
  bool FollowInvalidations(const ProcessStep& step);
  // Returns whether the client has to cache `reply`, which answers the read `call`.
  bool MustCache(const OpenCall& call, const v1::Reply& reply) const;

  Epoch epoch_;                     // The client's epoch after its latest step.
  uint64_t unanswered_change_ = 0;  // The request id of the latest change that was sent. 0 once its response has arrived.
  Time invalidated_at_ = 0;         // When the cache may last have been emptied, by the client's clock.
  std::set<Read> cached_;           // The reads that the client's cache must have.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CACHE_HIT_CHECKER_H_
