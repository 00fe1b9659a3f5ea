// Finds the handles for the guards of a Batch. A guard is a condition of the batch, and the cell needs a handle for each. The
// program may give a path, a sequencer or a Lock instead. Such a guard has a binder, which gets a handle when the batch is
// committed.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_GUARD_BINDERS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_GUARD_BINDERS_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/calls/open_handle.h"

namespace bramah {

// What a guard needs in order to be sent. The batch keeps it until the response arrives.
struct GuardBinding {
  std::shared_ptr<OpenHandle> handle;  // A handle in the batch's session.
  std::string sequencer = {};          // The cell refuses the batch unless this sequencer is valid. Empty if the guard has none.
};

// What a binder needs to know of the batch that its guard belongs to.
struct GuardedBatch {
  std::shared_ptr<SessionLink> link;  // The session that commits the batch.
  Deadline until;                     // The batch's deadline, which also bounds the binder's calls.
  bool has_otherwise = false;         // The batch has changes that apply if a guard is false.
};

// Receives a guard's binding, or the error with which the batch fails.
using GuardBound = std::function<void(absl::StatusOr<GuardBinding>)>;
// A binder calls its second argument once, on the calling thread or on the library's.
using GuardBinder = std::function<void(const GuardedBatch&, const GuardBound&)>;

// Returns a binder that opens the node whose whole path is `name`.
GuardBinder BinderOfPath(std::string name);
// Returns a binder that opens a handle to carry `sequencer`, which names the lock `lock` [D-123].
GuardBinder BinderOfSequencer(std::string lock, std::string sequencer);
// Returns a binder for the sequencer of `holding`, which may belong to another session. The binder uses the lock's own handle
// where it can [D-123]. It fails without sending the batch if the lock has been released or lost.
GuardBinder BinderOfHolding(const std::shared_ptr<Holding>& holding);

// Runs all `binders` at once, and then passes their bindings to `bound`, or the error of the first in the list that has failed.
// REQUIRES: there is at least one.
void BindAll(const std::vector<GuardBinder>& binders, const GuardedBatch& batch,
             std::function<void(absl::StatusOr<std::vector<GuardBinding>>)> bound);

// Returns the error of a change that was refused because `lock` is no longer held as its sequencer states.
absl::Status FenceRefused(const std::string& lock);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_GUARD_BINDERS_H_
