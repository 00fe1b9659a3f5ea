#include "cli/files/held_locks.h"

#include <vector>

#include "cli/client/library.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "net_real/base/words.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

std::optional<Failure> RefuseHeldLock(Session& session, const std::string& name, bool below,
                                      const std::optional<std::string>& sequencer) {
  const auto path_of = [](const std::string& global) { return ParseGlobalName(global).value_or(GlobalName()).path; };
  const std::optional<Sequencer> own = ParseSequencer(net_real::Trimmed(sequencer.value_or("")));
  const absl::StatusOr<std::vector<LockInfo>> locks = session.ListLocks(name);
  if (!locks.ok()) return FailureOf(locks.status());
  for (const LockInfo& lock : *locks) {
    const uint32_t own_holds = own.has_value() && own->path == path_of(lock.path) ? 1 : 0;
    if (lock.holder_count <= own_holds || lock.holders.empty() || (!below && path_of(lock.path) != path_of(name))) continue;
    const LockParty& holder = lock.holders.front();
    const std::string whose = holder.principal.empty() ? "" : " of '" + Escaped(holder.principal) + "'";
    return Failure{net_real::kExitConflict, "lock_conflict",
                   "session " + holder.session + whose + " holds the lock of " + Escaped(lock.path),
                   "wait until it is released, or add --force to take it away"};
  }
  return std::nullopt;
}

}  // namespace bramah::cli
