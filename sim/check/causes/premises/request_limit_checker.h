// cause.limit, for requests: a replica delays exactly those that exceed their principal's rate, for a second at most [C-76], and
// gives no session more writes in flight than are left for all others [D-65].
#ifndef BRAMAH_SIM_CHECK_CAUSES_PREMISES_REQUEST_LIMIT_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PREMISES_REQUEST_LIMIT_CHECKER_H_

#include <map>
#include <string>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new one.
class RequestLimitChecker {
 public:
  explicit RequestLimitChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);

 private:
  // Until when the rate pays for a principal's requests. While some wait, one that arrives may be a copy, which is free.
  // Those that wait are refunded if their connection ends, and what was forgiven because of them stays forgiven.
  struct Account {
    Time at_least = 0;
    Time at_most = 0;
  };

  void FollowEffects(const ProcessStep& step);
  void Charge(const ProcessStep& step, size_t units, Time& paid_until) const;
  void CheckRate(const ProcessStep& step, const v1::Command& command, Account& account) const;
  void CheckShare(const ProcessStep& step, const v1::Command& command) const;

  const CauseSettings* settings_;
  std::map<ConnId, std::string> principals_;  // The keys are the open connections and channels, see StreamOf.
  std::map<std::string, Account> accounts_;
  bool delays_ = false;  // These two describe the state before the step.
  bool holds_writes_ = true;
  bool armed_ = false;  // The timer for delayed requests is set.
  bool has_zookeeper_ = false;
  bool accused_ = false;  // A peer has told the replica that its directory is an older copy.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PREMISES_REQUEST_LIMIT_CHECKER_H_
