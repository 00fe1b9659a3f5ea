// The guards of a Batch that get their handle only when it is committed: those with a path, a sequencer or a Lock.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_GUARD_BINDERS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_GUARD_BINDERS_H_

#include <functional>
#include <memory>
#include <string>

#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/calls/open_handle.h"

namespace bramah {

// What a guard needs in order to be sent. The batch keeps it until the response arrives.
struct GuardBinding {
  std::shared_ptr<OpenHandle> handle;
  std::string sequencer = {};  // If it is not empty, the cell refuses the batch unless it is valid.
};

// The batch that a guard belongs to.
struct GuardedBatch {
  std::shared_ptr<SessionLink> link;
  Deadline until;
  bool has_otherwise = false;
};

using GuardBound = std::function<void(absl::StatusOr<GuardBinding>)>;
// Calls its second argument once, on the calling thread or on the library's.
using GuardBinder = std::function<void(const GuardedBatch&, const GuardBound&)>;

// Opens the node whose whole path is `name`.
GuardBinder BinderOfPath(std::string name);
// Finds a handle that can carry `sequencer`, which names the lock `lock` [D-123].
GuardBinder BinderOfSequencer(std::string lock, std::string sequencer);
// Does the same for the sequencer of `holding`, which may belong to another session. A lock that is over is refused locally.
GuardBinder BinderOfHolding(const std::shared_ptr<Holding>& holding);

// Returns the error of a change that was refused because `lock` is no longer held as its sequencer states.
absl::Status FenceRefused(const std::string& lock);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_GUARD_BINDERS_H_
