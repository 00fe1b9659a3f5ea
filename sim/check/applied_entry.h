// AppliedEntry: a committed command, which checkers see with the states before and after it. See CellReplay.
#ifndef BRAMAH_SIM_CHECK_APPLIED_ENTRY_H_
#define BRAMAH_SIM_CHECK_APPLIED_ENTRY_H_

#include "absl/types/span.h"
#include "core/api/effects.h"
#include "core/cell/cell.h"

namespace bramah::sim {

// A command at its first application in the cell. Valid during one notification.
struct AppliedEntry {
  Time at;
  ReplicaId replica;
  const v1::Command& command;
  const CoreEvent& event;
  absl::Span<const CoreEvent> changes;  // the events of the parts of a Batch; of another command, `event`
  const Effects& effects;               // of the whole step
  absl::Span<const cell::Notice> notices = {};  // The events that the cell gives its master to pass on.
  const v1::Outcome* outcome = nullptr;         // Null before the entry is applied, and for a duplicate.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_APPLIED_ENTRY_H_
