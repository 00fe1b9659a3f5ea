// What a replica has to do so that faults and mistakes are detected.
//
//   cause.feature  it rejects a garbled input; it halts when a majority reports another state [D-60]; it reports within a second
//                  how much of the log it holds, which is the evidence against an older copy of its directory [D-78]
//   cause.halt     it halts because of its disk only after a failed or garbled operation
#ifndef BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "sim/check/step.h"

namespace bramah::sim {

// Of one replica, from its start.
class FaultDetectionChecker {
 public:
  // The input of the next step is garbled.
  void Garbled() { garbled_ = true; }
  void AfterStep(const ProcessStep& step);

 private:
  using Digest = std::pair<uint64_t, uint64_t>;  // with its index first

  void FollowEffects(const ProcessStep& step, bool garbled);
  void Closed(ConnId conn);
  void CheckAllTold(const ProcessStep& step);
  void CheckRejected(const ProcessStep& step) const;
  void CheckDigests(const ProcessStep& step, const v1::StateDigest& theirs);
  void CheckReported(const ProcessStep& step);

  bool garbled_ = false;
  bool closed_input_ = false;  // the step has closed the connection of its input
  Digest own_;
  std::map<uint32_t, Digest> heard_;  // by replica
  ConnId peer_;                       // an open connection on which it sends requests to another replica
  std::set<ConnId> peers_;            // all on which it has campaigned
  LogIndex held_;                     // committed and durable
  LogIndex unreported_;               // none: it owes no report
  Time report_by_ = 0;                // local
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_
