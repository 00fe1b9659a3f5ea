// Site: whether a replica is where its cell has recorded it, and where the other members are [D-82].
//
// A copy of a data directory has its original's id, disk and certificate. A replica cannot tell a move from a copy or an old
// snapshot, so it uses only recorded endpoints, which only a quorum or a restore changes.
//
// A replica that starts with a log looks for itself at its recorded endpoint, and takes the first case that holds:
//
//   1. It reaches itself. It takes part.
//   2. Another process answers with its id and disk. It is a copy beside its original, and halts.
//   3. It was given another address. It is *displaced*: it neither dials nor campaigns, and looks again. It still answers the
//      members that dial it, so it learns when the cell records its address.
//   4. Otherwise it takes part, as behind a port mapping.
//
// Release 0.7 gave a moved or copied cell a new *site*, which tells it from its original. That number stays until a restore.
// Replicas of different sites refuse each other, and a replica with an empty log takes the site of its first leader.
#ifndef BRAMAH_CORE_REPLICA_PEERS_SITE_H_
#define BRAMAH_CORE_REPLICA_PEERS_SITE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/replica/config.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

class Site {
 public:
  // `config` outlives it.
  explicit Site(const ServerConfig* config) : config_(config) {}

  // Call it once, if the log is not empty. `stored`: the site in the data directory.
  void Start(uint64_t stored);
  // Call it once in each step, with the latest configuration in the log and the one before. `led`: the replica knows a leader.
  // Returns whether there may be more to dial than before.
  bool Follow(const v1::Configuration& latest, const v1::Configuration& former, bool led);

  uint64_t id() const { return id_; }
  // Returns whether a message of Raft from a replica of that site may be taken. An open site becomes that one.
  bool Admits(uint64_t theirs);

  // Whether the replica may dial the members, name them to clients, and campaign.
  bool placed() const { return placed_; }
  bool displaced() const { return !placed_ && has_looked_; }
  // Returns where `member` of `configuration` is, or "" if this replica may not use the endpoint.
  std::string EndpointOf(const v1::Configuration& configuration, const v1::Member& member) const;

  // Returns the endpoint at which the replica has to look for itself, or "".
  const std::string& sought() const { return sought_; }
  // That query has ended. `theirs`: who has answered; null: nobody. Returns false if the replica has to halt.
  bool OnAnswer(const v1::Hello& ours, const v1::Hello* theirs);

 private:
  // Returns where the operator has said that the replica is, or "".
  std::string_view GivenAddress() const;

  const ServerConfig* config_;
  uint64_t id_ = 0;
  bool open_ = true;   // Its log was empty at its start, and it has had no leader since.
  bool found_ = true;  // It need not look for itself.
  bool has_looked_ = false;
  bool placed_ = true;
  std::string sought_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_SITE_H_
