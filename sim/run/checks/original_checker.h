// operator.copy: nothing that a copy of a cell does changes its running original [D-82]. No message of a copy changes the term,
// the vote, the leader, the log or the standing of one of the original's replicas, and no copy serves one of its clients.
//
// A replica on an empty directory has no identity by which to tell a copy from its original. It may learn from either that its
// cell exists, which only keeps it from bootstrapping a second one.
//
// The shortest run that breaks it: the copy s1 is elected in a later term, dials r2, and r2 follows it.
//
// A step in which the replica hands over its leadership is not judged, because that may end at any input. All other checkers go
// on judging the original, and a copy is no excuse for them.
#ifndef BRAMAH_SIM_RUN_CHECKS_ORIGINAL_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_ORIGINAL_CHECKER_H_

#include <optional>
#include <string>
#include <tuple>

#include "core/replica/view.h"
#include "core/wire/kinds.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class OriginalChecker {
 public:
  explicit OriginalChecker(Reporter* reporter) : reporter_(reporter) {}

  // The copy `from` has sent the next input of a replica of the original, which is in this state.
  void DeliveredToReplica(const std::string& from, const replica::ServerView& view);
  void DeliveredToClient(Time at, const std::string& from, const std::string& to, MessageKind kind);
  // Call this after each step of a replica of the original.
  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view);

 private:
  using State = std::tuple<Term, ReplicaId, ReplicaId, LogIndex, v1::Standing>;
  static State StateOf(const replica::ServerView& view);

  Reporter* reporter_;
  std::string from_;
  std::optional<State> before_;  // of the replica whose next step takes a message of a copy
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_ORIGINAL_CHECKER_H_
