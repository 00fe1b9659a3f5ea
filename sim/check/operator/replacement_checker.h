// operator.replacement: what a watcher may do to the members [INV-43].
//
// A leader begins to replace a member, or takes back a learner, only if that one has not acknowledged anything to it for the
// stated time, counted from its election. A watcher orders nothing after an empty look-up, and names only a listed replica.
#ifndef BRAMAH_SIM_CHECK_OPERATOR_REPLACEMENT_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_REPLACEMENT_CHECKER_H_

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/admin/replacement.h"
#include "core/api/effects.h"
#include "core/replica/view.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ReplacementChecker {
 public:
  // `dead_for`: the least real time that the stated one takes.
  ReplacementChecker(Duration dead_for, Reporter* reporter) : dead_for_(dead_for), reporter_(reporter) {}

  // A person may order this change, for which `leaves` need not be dead. `joins` may be none.
  void OrderedByHand(ReplicaId joins, ReplicaId leaves) { by_hand_.emplace(joins, leaves); }
  // Before the step in which `to` takes the message.
  void Delivered(Time at, ReplicaId from, ReplicaId to, const Message& message);
  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);
  // A watcher has ordered `change` after it found `list`.
  void Ordered(Time at, const v1::MemberChange& change, const std::vector<admin::Listed>& list);

 private:
  struct Heard {
    Time at = 0;
    Term term;
  };

  Duration dead_for_;
  Reporter* reporter_;
  std::set<std::pair<ReplicaId, ReplicaId>> by_hand_;
  std::map<std::pair<ReplicaId, ReplicaId>, Heard> heard_;  // by leader and follower
  std::map<ReplicaId, ReplicaId> learners_;  // in each replica's configuration after its last step; none: no learner
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_REPLACEMENT_CHECKER_H_
