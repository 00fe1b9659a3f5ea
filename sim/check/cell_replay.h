// CellReplay: a copy of the newest state of each incarnation, which takes committed entries one at a time. So checkers also see
// the states that a replica passes within one step.
#ifndef BRAMAH_SIM_CHECK_CELL_REPLAY_H_
#define BRAMAH_SIM_CHECK_CELL_REPLAY_H_

#include <deque>

#include "absl/functional/function_ref.h"
#include "core/cell/cell.h"
#include "sim/check/applied_entry.h"
#include "sim/check/step.h"

namespace bramah::sim {

class CellReplay {
 public:
  using Visit = absl::FunctionRef<void(const AppliedEntry&, const cell::Cell&)>;

  // `limits` are those of the replicas, and outlive the replay.
  explicit CellReplay(const cell::Limits* limits) : limits_(limits) {}

  // Applies the entries that this replica is the first to apply, each between `before` and `after`.
  void Follow(const ProcessStep& step, Visit before, Visit after);
  void Restored() { applied_ = LogIndex(); }
  // Returns the newest state of the incarnation that made the session, or null if there is none.
  const cell::Cell* CellOf(SessionId session) const;

 private:
  const cell::Limits* limits_;
  std::deque<cell::Cell> cells_;  // The state of each incarnation. The present one is the last.
  LogIndex applied_;  // The latest replayed entry. None until the present incarnation has been seen.
  v1::Command command_;
  cell::Applied result_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CELL_REPLAY_H_
