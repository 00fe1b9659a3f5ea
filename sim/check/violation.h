// What a checker says when it fires.
#ifndef BRAMAH_SIM_CHECK_VIOLATION_H_
#define BRAMAH_SIM_CHECK_VIOLATION_H_

#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/excuses.h"

namespace bramah::sim {

// "r2", "c7" or "the cell"
inline std::string NameOf(Subject subject) {
  if (subject.kind == Subject::kCell) return "the cell";
  return (subject.kind == Subject::kReplica ? "r" : "c") + std::to_string(subject.number);
}

// An earlier observation of a checker, which its violation contradicts.
struct Witness {
  Time at = 0;  // real
  Subject who;
  std::string what;       // a sentence without its subject: "commits index 5"
  std::string path = {};  // of the node that it is about, if any

  std::string Text() const { return NameOf(who) + " " + what; }
};

// For a report that has `witness` only if it was `observed`.
inline std::vector<Witness> WitnessIf(bool observed, const Witness& witness) {
  return observed ? std::vector{witness} : std::vector<Witness>();
}

struct Violation {
  std::string checker;  // "raft.election_safety"
  Time at = 0;          // real
  std::string message;  // what was seen, with names and numbers
  std::vector<Subject> subjects = {};
  std::vector<Witness> witnesses = {};  // may be empty; papers/simulation.md says which checkers supply them
  std::string clause = {};              // The rule of the checker that was broken. Empty if the report names none.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_VIOLATION_H_
