// cause.feature, for what passes a proxy [D-95]: it hands on each message of the master at once, unchanged but for hints, and
// acknowledges each invalidation. The end of a channel on either side ends it on the other.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_RELAY_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_RELAY_CHECKER_H_

#include <set>

#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a proxy needs a new one.
class RelayChecker {
 public:
  void AfterStep(const ProcessStep& step);

 private:
  std::set<ConnId> channels_;  // The clients that the present master knows of.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_RELAY_CHECKER_H_
