// Untimed: a Raft without its clock readings and counters, for the exhaustive search (docs/explore.md). No replica uses it.
#ifndef BRAMAH_CORE_RAFT_UNTIMED_H_
#define BRAMAH_CORE_RAFT_UNTIMED_H_

#include <cstdint>

#include "absl/types/span.h"
#include "core/raft/raft.h"

namespace bramah::raft {

class Untimed {
 public:
  // Forgets deadlines, promises and rounds, so that any timer may fire and any vote may be granted.
  static void Normalize(Raft& raft);
  // A hash of all that decides the later steps of a normalized Raft whose messages never fill a send window. Replica N counts as
  // `names[N]`, except inside configurations. REQUIRES: each connection has the id of its peer, and no entry is evicted.
  static uint64_t Key(const Raft& raft, absl::Span<const uint8_t> names);
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_UNTIMED_H_
