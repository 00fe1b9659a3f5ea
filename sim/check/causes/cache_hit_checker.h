// cause.feature, for a client's cache: a read that the master let it keep is served again without a message, while the cache
// lease runs and until an invalidation arrives or the client changes something itself.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CACHE_HIT_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CACHE_HIT_CHECKER_H_

#include <cstdint>
#include <set>
#include <string>
#include <tuple>

#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new one.
class CacheHitChecker {
 public:
  // `record` still has the calls that the step answers.
  void AfterStep(const ProcessStep& step, const ClientRecord& record);

 private:
  using Read = std::tuple<v1::CommandKind, uint64_t, std::string, bool>;  // A read is its kind, handle, path and with_stat.

  bool IsDisturbed(const ProcessStep& step);

  Epoch epoch_;
  uint64_t unanswered_ = 0;  // The id of the latest change that was sent, until its response arrives.
  Time disturbed_at_ = 0;    // When the cache may last have been emptied, by the client's clock.
  std::set<Read> kept_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CACHE_HIT_CHECKER_H_
