// Founding: whether a replica whose log is empty may found a cell [D-77]. An empty directory looks the same on the first day and
// after a lost disk; only other replicas, or the operator, can tell which it is.
#ifndef BRAMAH_CORE_REPLICA_PEERS_FOUNDING_H_
#define BRAMAH_CORE_REPLICA_PEERS_FOUNDING_H_

#include <cstdint>

#include "absl/container/btree_map.h"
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
  // A replica of a cell of this name has greeted. `dialled`: the member that this one has dialled; none: it has accepted.
  void Hear(Time now, const v1::Hello& theirs, ReplicaId dialled);

  // STANDING_MEMBER if it may found a cell, else why not.
  v1::Standing standing(Time now) const;
  // The replica that is the reason; none if there is none, or it was met in an earlier boot.
  ReplicaId met(Time now) const;
  bool claimed() const { return claimed_; }
  // Returns whether it founds no cell without this member, whose latest greeting does not allow that [D-126].
  bool Awaits(ReplicaId member) const;
  // Returns none if it awaits nobody.
  ReplicaId FirstAwaited() const;

 private:
  // Returns none if no replica with other founders keeps this one from founding a cell.
  ReplicaId FirstDissenter(Time now) const;

  const ServerConfig* config_;
  Time listens_until_ = 0;
  bool claimed_ = false;
  ReplicaId claimant_;
  absl::btree_map<ReplicaId, Time> dissenters_;  // whose latest greeting named other founders, and until when that counts
  absl::btree_set<ReplicaId> fellows_;           // whose latest greeting was that of an unclaimed founder of the same cell
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_FOUNDING_H_
