// What the replicated state says about locks after each entry.
//
//   lock.mutual_exclusion  an exclusive lock has one holder for each permit, a shared one only shared holders, and their sessions
//                          exist [INV-1]
//   lock.generation        every period of being held has a higher generation than the one before, by name and permit
//                          [INV-8, A-01]
//   lock.removal           DELETE_FREE_AT ends no hold of another session, except the one that a sequencer of its batch names
//                          [D-86]
#ifndef BRAMAH_SIM_CHECK_LOCK_LOCK_CHECKER_H_
#define BRAMAH_SIM_CHECK_LOCK_LOCK_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/api/event.h"
#include "core/cell/cell.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class LockChecker {
 public:
  explicit LockChecker(Reporter* reporter) : reporter_(reporter) {}

  // Whether a command or a part of a Batch may have changed who holds a lock.
  static bool MayChangeLocks(const CoreEvent& change);
  void CheckLocks(Time at, ReplicaId replica, const std::vector<cell::LockView>& locks, const cell::Cell* cell);
  // `change`: `command`, or a part of it. `cell`: the state before their entry.
  void BeforeChange(Time at, const CoreEvent& change, const v1::Command& command, const cell::Cell& cell);

 private:
  struct Period {  // of being held
    Position generation;
    v1::LockMode mode = v1::FREE;
    std::vector<cell::HolderView> holders;
    Time since = 0;
  };
  void CheckGeneration(Time at, ReplicaId replica, const cell::LockView& lock);

  Reporter* reporter_;
  std::map<std::pair<std::string, uint32_t>, Period> periods_;  // latest by path and permit
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LOCK_LOCK_CHECKER_H_
