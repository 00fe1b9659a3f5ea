// EntryObserver: sees the state before and after each committed command, also if a replica applies several in one step.
#ifndef BRAMAH_SIM_CHECK_ENTRY_OBSERVER_H_
#define BRAMAH_SIM_CHECK_ENTRY_OBSERVER_H_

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
};

class EntryObserver {
 public:
  virtual void BeforeEntry(const AppliedEntry& entry, const cell::Cell& cell) = 0;
  virtual void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) = 0;

 protected:
  ~EntryObserver() = default;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_ENTRY_OBSERVER_H_
