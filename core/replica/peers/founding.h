// Founding: whether a replica whose log is empty may found a cell [D-77]. An empty directory looks the same on the first day and
// after a lost disk; only other replicas, or the operator, can tell which it is.
#ifndef BRAMAH_CORE_REPLICA_PEERS_FOUNDING_H_
#define BRAMAH_CORE_REPLICA_PEERS_FOUNDING_H_

#include <cstdint>

#include "absl/container/btree_set.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/replica/config.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// Hello::founders of a replica with these settings; 0 if it has no members to found a cell with. Endpoints do not count: replicas
// may reach each other by different names.
uint64_t FoundersHash(const ServerConfig& config);

class Founding {
 public:
  // `config` outlives it.
  explicit Founding(const ServerConfig* config) : config_(config) {}

  // The replica listens from now on. `claimed`: a cell has claimed it in an earlier boot.
  void Start(Time now, bool claimed);
  // A replica of a cell of this name has greeted, on a connection that this one has dialled or accepted.
  void Hear(const v1::Hello& theirs, bool dialled);

  // STANDING_MEMBER if it may found a cell, else why not.
  v1::Standing standing(Time now) const;
  // The replica that is the reason; none if there is none, or it was met in an earlier boot.
  ReplicaId met() const;

 private:
  const ServerConfig* config_;
  Time listens_until_ = 0;
  bool claimed_ = false;
  ReplicaId claimant_;
  absl::btree_set<ReplicaId> dissenters_;  // whose latest greeting named other founders
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_FOUNDING_H_
