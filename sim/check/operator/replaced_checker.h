// operator.replaced: a replica whose dial of a voter has reached a restore of its cell grants nothing until it restarts: no vote,
// no acknowledgement and no leadership [D-135]. No other replica stands aside.
//
// The shortest run that breaks it: r1 is restored alone and serves, and then r2 and r3 return, dial r1, and elect r2.
#ifndef BRAMAH_SIM_CHECK_OPERATOR_REPLACED_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_REPLACED_CHECKER_H_

#include "sim/check/step.h"

namespace bramah::sim {

// Watches one process of a replica, from its start.
class ReplacedChecker {
 public:
  // `reached_restore`: the step's input is the answer of such a voter to the replica's dial.
  void AfterStep(const LocalStep& step, const replica::ServerView& view, bool reached_restore);

 private:
  bool is_replaced_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_REPLACED_CHECKER_H_
