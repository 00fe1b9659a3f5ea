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

// Each start of a replica needs a new one.
class FaultDetectionChecker {
 public:
  // The input of the next step is garbled.
  void Garbled() { garbled_ = true; }
  void AfterStep(const ProcessStep& step);

 private:
  using Digest = std::pair<uint64_t, uint64_t>;  // An index, and the digest of the state at that index.

  void FollowEffects(const ProcessStep& step, bool garbled);
  void Closed(ConnId conn);
  void CheckAllTold(const ProcessStep& step);
  void CheckRejected(const ProcessStep& step) const;
  void CheckDigests(const ProcessStep& step, const v1::StateDigest& theirs);
  void CheckReported(const ProcessStep& step);

  bool garbled_ = false;
  bool closed_input_ = false;  // The step has closed the connection of its input.
  Digest own_;
  std::map<uint32_t, Digest> heard_;  // The latest digest that each other replica has sent.
  ConnId peer_;                       // An open connection on which the replica sends requests to another.
  std::set<ConnId> peers_;            // The open connections on which the replica has campaigned.
  LogIndex held_;                     // The last entry that is both committed and durable.
  LogIndex unreported_;               // The entry that the replica still has to report, if any.
  Time report_by_ = 0;                // When that report is due, by the replica's clock.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_
