// Site tells a cell from its copies, and says where each member is [D-82].
//
// A copy of the data directories has its original's id, members, disks and certificates. So a cell that starts at new addresses
// takes a new *site*, a hash of those addresses, and replicas of different sites refuse each other. A cell that was moved cannot
// be told from a copy, and does the same. The first site is 0. A replica stores its site when it first has a leader there.
//
// The endpoints in a configuration belong to the site that it names, and no other site uses them. Until its first leader has
// recorded its own, a new site uses the *listed* ones, with which the replica was started (--members).
//
// At its start, a replica with a log asks its own recorded endpoint, and takes the first case that holds:
//
//   1. It reaches itself. It is a member at its stored site.
//   2. The list names it, and changes every endpoint that it names. It takes the list's site, and asks its listed endpoint.
//   3. Another process answers with its id, disk and site. It is a copy beside its original, and halts.
//   4. Otherwise it is a member. If the list changes its own endpoint, it dials nobody until the cell has recorded that.
//
// A replica with an empty log takes the site of whoever sends it a message of Raft, until it has a leader. One whose log does
// not name it or its cell yet cannot tell whether the cell has moved. It takes its stored site or the list's, by who connects.
#ifndef BRAMAH_CORE_REPLICA_PEERS_SITE_H_
#define BRAMAH_CORE_REPLICA_PEERS_SITE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/replica/config.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// In each function, `latest` is the latest configuration in the replica's log.
class Site {
 public:
  // `config` outlives it.
  explicit Site(const ServerConfig* config) : config_(config) {}

  // Call it once, if the log is not empty. `former`: the configuration before. `stored`: the site in the data directory.
  void Start(const v1::Configuration& latest, const v1::Configuration& former, uint64_t stored);
  // Call it once in each step. `led`: the replica knows a leader. Returns whether it may dial more members than before.
  bool Follow(const v1::Configuration& latest, bool led);

  uint64_t id() const { return id_; }
  // The site to store in the data directory.
  uint64_t stored() const { return stored_; }
  // Returns whether a message of Raft from a replica of that site may be taken. An open site becomes that one.
  bool Admits(uint64_t theirs);
  // A replica has connected, and is judged next.
  void Meet(const v1::Hello& ours, const v1::Hello& theirs);

  // Returns where `member` of `configuration` is, or "" if this replica does not know, or may not use the endpoint yet.
  std::string EndpointOf(const v1::Configuration& configuration, const v1::Member& member) const;
  // Returns `configuration` with this site and its endpoints.
  v1::Configuration Translate(v1::Configuration configuration) const;
  // Returns what a leader has to record in the log, if anything.
  std::optional<v1::Configuration> ToRecord(const v1::Configuration& latest) const;

  // Returns the endpoint at which the replica has to look for itself, or "".
  std::string ToQuery(const v1::Configuration& latest) const;
  // The query has ended. `theirs`: who has answered; null: nobody. Returns false if the replica has to halt.
  bool OnAnswer(const v1::Hello& ours, const v1::Hello* theirs);

 private:
  enum class Query : uint8_t {
    kFormer,  // of the recorded endpoint, while the replica tries the list's site
    kFirst,   // of its endpoint at its site
    kAgain,   // of the same, where it has not reached itself so far
    kDone,
  };

  const v1::Configuration& List() const;
  // Returns the member's listed endpoint, or null if the list does not name it.
  const std::string* Listed(const v1::Member& member) const;
  // Returns whether the list names a member, and changes the endpoint of each that it names.
  bool ListChangesAll(const v1::Configuration& configuration) const;
  uint64_t SiteOfList(const v1::Configuration& configuration) const;
  std::string PlaceOf(const v1::Configuration& configuration, const v1::Member& member) const;

  const ServerConfig* config_;
  uint64_t id_ = 0;
  uint64_t stored_ = 0;
  uint64_t listed_ = 0;   // the list's site, if the replica may take it and has had no leader since its start
  bool joining_ = false;  // its log did not name it at its start
  bool open_ = true;      // its log was empty at its start, and it has had no leader since
  bool placed_ = true;    // it may dial the members, and name them to clients
  Query query_ = Query::kDone;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_SITE_H_
