// Rejoining: decides whether a replica has lost its place in the cell, and with which id it waits as a spare [D-127]. The
// decision changes no membership: an operator or a watcher does that (replacement.h).
#ifndef BRAMAH_CORE_ADMIN_REJOIN_H_
#define BRAMAH_CORE_ADMIN_REJOIN_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/api/effects.h"
#include "core/wire/wire.pb.h"

namespace bramah::admin {

inline constexpr uint32_t kSlotsMax = 16;

// What stays the same while the replicas at one endpoint come and go, such as a pod of a StatefulSet.
struct Slot {
  uint32_t number = 0;  // the id of its founder, from 1 to `stride`
  std::string endpoint;
  uint32_t stride = kSlotsMax;  // Its ids are so far apart, so no two slots choose the same.
};

// Returns the id with which the replica in `slot` is to wait as a spare, or nothing if it stays as it is. `own` is its present
// status. `other` is that of any replica whose cell has the same name, and may be of any age; only a master's counts.
//
// A new id needs a new directory. The present id is returned only if the log is empty, and the directory then stays.
std::optional<uint32_t> PlanRejoin(const Slot& slot, const v1::StatusReply& own, const v1::StatusReply& other);

// Returns whether a new directory cures that halt. A failing disk or a wrong option would strike the next directory too.
bool IsOfDirectory(HaltReason why);

// Does what PlanRejoin does for the replica `id`, which has halted. Without a master it keeps even a damaged or stale directory,
// so a fault that strikes all replicas never leaves them empty.
std::optional<uint32_t> PlanRejoinAfterHalt(const Slot& slot, uint32_t id, HaltReason why, const v1::StatusReply& other);

}  // namespace bramah::admin

#endif  // BRAMAH_CORE_ADMIN_REJOIN_H_
