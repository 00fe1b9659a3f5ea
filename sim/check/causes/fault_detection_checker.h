// FaultDetectionChecker checks what a replica has to do so that faults and an operator's mistakes are detected.
//
//   cause.feature/garbled_input        A replica rejects an input that a fault has garbled: a snapshot that it reads back, the
//                                      term of a response, a peer's handshake, or the cell name of a proxy's client.
//                                      Broken by: a peer's handshake names another cell, and the connection stays open.
//   cause.feature/divergence_halt      A replica halts when a majority reports another state for the same entry [D-60].
//                                      Broken by: r2 and r3 send r1 one digest, r1 has another, and r1 goes on.
//   cause.feature/log_report_deadline  A replica reports within a second how much of the log it holds. That report is
//                                      the evidence against an older copy of its directory [D-78].
//                                      Broken by: r1 holds a new committed entry, and replicates for 2 s without a report.
//   cause.feature/log_report_to_all    A replica sends that report to each connected peer that it has asked for a vote.
//                                      Broken by: r1 asks r2 and r3 for votes, and later reports only to r2.
//   cause.halt/corruption              A replica halts because of its disk only after a failed or garbled operation.
//                                      Broken by: a write succeeds, and the replica halts with a disk failure.
//
// Not judged: a garbled handshake at a replica without a peer, which may be ignoring all connections; and a differing digest when
// the replica may have taken a later digest of its own.
// Exempt: a halted replica, from the rules of cause.feature. A leader that is leaving a cell of two need not halt. A replica owes
// no report while it has no peer or installs a snapshot, and a reminder goes to one peer only [D-101].
#ifndef BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker.
class FaultDetectionChecker {
 public:
  // A fault has garbled the input of the next step.
  void Garbled() { garbled_ = true; }
  void AfterStep(const ProcessStep& step);

 private:
  // The digest of a replica's state after an entry.
  struct Digest {
    uint64_t index = 0;
    uint64_t value = 0;
    friend bool operator==(const Digest&, const Digest&) = default;
  };

  // Starts the deadline of a report if the replica holds more of the log than before.
  void FollowLog(const ProcessStep& step);
  // Follows the replica's connections and reports, and checks its halts.
  void FollowEffects(const ProcessStep& step, bool garbled);
  void FollowSend(const Effects::SendOp& send);
  void ForgetConnection(ConnId conn);

  void CheckDiskHalt(const ProcessStep& step, bool garbled, const std::string& detail) const;
  void CheckReportGoesToAll(const ProcessStep& step) const;
  // REQUIRES: the step's input was garbled, and the replica has not halted.
  void CheckRejected(const ProcessStep& step) const;
  void CheckDigests(const ProcessStep& step, const v1::StateDigest& theirs);
  void CheckReportDeadline(const ProcessStep& step);

  bool garbled_ = false;              // The input of the next step is garbled.
  bool closed_input_ = false;         // The present step has closed the connection of its input.
  Digest own_;                        // The latest digest that the replica has sent.
  std::map<uint32_t, Digest> heard_;  // The latest digest that each other replica has sent, by its id.
  ConnId peer_;                       // An open connection on which the replica has sent entries or a digest. None if unknown.
  std::set<ConnId> asked_for_votes_;  // The open connections on which the replica has asked for a vote.
  LogIndex held_;                     // The last entry that is both committed and durable.
  LogIndex unreported_;               // The entry that the replica still has to report, if any.
  Time report_by_ = 0;                // When that report is due, by the replica's clock.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_FAULT_DETECTION_CHECKER_H_
