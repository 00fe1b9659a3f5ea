// What the replicas of the search store, and how it is summarized. The state in a snapshot is the TermLog that it covers.
#ifndef BRAMAH_SIM_EXPLORE_CONTENTS_H_
#define BRAMAH_SIM_EXPLORE_CONTENTS_H_

#include <cstdint>

#include "absl/types/span.h"
#include "core/api/step.h"
#include "core/entry/entry.h"
#include "sim/explore/summary.h"

namespace bramah::sim::explore {

inline constexpr uint64_t kSegmentBytes = 1 << 20;

Identity IdentityOf(uint32_t id);
// The founders; no members for a replica that joins later.
v1::Configuration BootstrapOf(uint32_t id);
// kEntriesMax bytes.
Rope StateOf(TermLog log);
// Of replica `id`. `snapshot` has index 0 if there is none, and `entries` follow it.
Persistent Summarize(uint32_t id, const raft::HardState& hard, const raft::Snapshot& snapshot,
                     absl::Span<const raft::Entry> entries);

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_CONTENTS_H_
