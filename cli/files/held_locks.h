// Refuses to remove a file whose lock is held, because its holder would lose the lock in the middle of its work.
#ifndef BRAMAH_CLI_FILES_HELD_LOCKS_H_
#define BRAMAH_CLI_FILES_HELD_LOCKS_H_

#include <optional>
#include <string>

#include "bramah/client.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Fails with exit 75 if the lock of the node `name` is held, or with `below` that of a node below it. The lock of `sequencer` is
// the caller's own, and does not count.
std::optional<Failure> RefuseHeldLock(Session& session, const std::string& name, bool below,
                                      const std::optional<std::string>& sequencer);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_FILES_HELD_LOCKS_H_
