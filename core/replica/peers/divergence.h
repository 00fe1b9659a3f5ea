// Divergence: protects this replica's committed entries from a leader of another history, as when a quorum runs on older copies
// of its directories [D-101]. Raft assumes that no such leader exists, and would accept its snapshot.
#ifndef BRAMAH_CORE_REPLICA_PEERS_DIVERGENCE_H_
#define BRAMAH_CORE_REPLICA_PEERS_DIVERGENCE_H_

#include "core/raft/raft.h"

namespace bramah::replica {

// Tells entries of two histories apart, even at the same index and term. 0 if `log` does not know that entry.
uint64_t FingerprintAt(const raft::Log& log, LogIndex index);

class Divergence {
 public:
  // Returns whether Raft, with this `log`, `commit` index and `term`, may see another replica's request. After a conflict, no
  // snapshot is admitted until a leader has shown that it has the entry.
  bool Admits(const raft::Log& log, LogIndex commit, Term term, const Message& request);
  // The committed entry that a leader has contradicted; none if there is no conflict.
  LogIndex conflict() const { return conflict_; }

 private:
  LogIndex conflict_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_DIVERGENCE_H_
