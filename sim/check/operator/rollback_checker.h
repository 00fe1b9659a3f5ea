// operator.rollback: a master does not renew a session to which an earlier master has shown an entry that it lacks [D-134]. So a
// client stops believing in its locks when a majority has gone back to older copies of their directories. No session ends for
// that reason in a cell that has lost no entry.
//
// The shortest run that breaks it: c1 is granted a lock by entry 9, all replicas go back to entry 5, and the master that begins
// with entry 6 renews the session.
//
// The checker takes the first entry of an epoch from the master itself, and not from its messages. No excuse covers it.
#ifndef BRAMAH_SIM_CHECK_OPERATOR_ROLLBACK_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_ROLLBACK_CHECKER_H_

#include <cstdint>
#include <map>

#include "sim/check/step.h"

namespace bramah::sim {

class RollbackChecker {
 public:
  void AfterReplicaStep(const ProcessStep& step);
  // `forked`: the cell, or an earlier incarnation, has forked.
  void AfterClientStep(const ProcessStep& step, bool forked);

 private:
  // What the master of an epoch has applied.
  struct Entries {
    uint64_t first = 0;
    uint64_t last = 0;
  };
  struct Shown {
    SessionId session;
    Time lease_end = 0;
    std::map<uint64_t, uint64_t> index_by_epoch = {};  // The latest entry that each master has shown the session.
  };

  // Unsafe quorums lose entries without any mistake of an operator.
  bool DoEpochsOverlap() const;

  // The sides of a fork, and the incarnations of a cell, may use an epoch twice. Then this has the later entries.
  std::map<uint64_t, Entries> entries_by_epoch_;
  std::map<uint32_t, Shown> shown_;  // by client
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_ROLLBACK_CHECKER_H_
