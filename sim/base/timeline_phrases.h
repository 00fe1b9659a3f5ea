// The phrases of a run's timeline that other code looks for. A timeline is a list of sentences, most of which sim/trace writes.
// The page of a run (sim/record) selects the sentences that explain a violation by these phrases. Writers and readers share the
// constants, so that a change of wording cannot make the selection miss a sentence.
#ifndef BRAMAH_SIM_BASE_TIMELINE_PHRASES_H_
#define BRAMAH_SIM_BASE_TIMELINE_PHRASES_H_

#include <string>
#include <string_view>

namespace bramah::sim::phrase {

// The labels at the beginning of the lines that stand for items of the plan.
inline constexpr char kClock[] = "clock: ";
inline constexpr char kExpected[] = "expected: ";
inline constexpr char kFault[] = "fault: ";
inline constexpr char kOperation[] = "operation: ";
inline constexpr char kSetting[] = "setting: ";
inline constexpr char kWorkload[] = "workload: ";

// The beginnings of other lines.
inline constexpr char kAllFaultsLifted[] = "all faults are lifted";
inline constexpr char kFaultEnds[] = "fault ends: ";
inline constexpr char kViolation[] = "VIOLATION";
inline constexpr char kWitness[] = "witness: ";

// What is said of a subject, such as a process or a fault. A space separates the phrase from the subject.
inline constexpr char kBecameLeader[] = "became leader";
inline constexpr char kFoundMaster[] = "found master";
inline constexpr char kHalted[] = "halted: ";
inline constexpr char kIsCandidate[] = "is a candidate";
inline constexpr char kIsDown[] = "is down";
inline constexpr char kIsSkipped[] = "is skipped";
inline constexpr char kOpened[] = "opened ";
inline constexpr char kRecoveredTerm[] = "recovered: term ";
inline constexpr char kSends[] = "sends ";
inline constexpr char kServesAsMaster[] = "serves as master";
inline constexpr char kStarts[] = "starts";
inline constexpr char kTookSnapshot[] = "took a snapshot";
inline constexpr char kVotedFor[] = "voted for";
inline constexpr char kZooKeeper[] = "(ZooKeeper) ";

// The word before the id of a session.
inline constexpr char kSession[] = "session ";
// The beginning of the violation that is reported if an outage is longer than the plan expects.
inline constexpr char kHadNoMaster[] = "the cell had no master for ";

// Returns whether `line` says `predicate` of some subject.
inline bool Says(std::string_view line, std::string_view predicate) {
  return line.find(std::string(" ").append(predicate)) != std::string_view::npos;
}

}  // namespace bramah::sim::phrase

#endif  // BRAMAH_SIM_BASE_TIMELINE_PHRASES_H_
