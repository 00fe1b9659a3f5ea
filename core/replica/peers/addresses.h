// Addresses decides where each member is, for all that a replica dials or tells its clients [D-82]. It has two sources: the
// endpoints that the log records, and those that the replica was started with (--members), which are called listed.
//
// A replica is *elsewhere* if the log does not have it where it is. It may then be a copy whose original still runs, so it uses
// no recorded endpoint that its list contradicts. If its list contradicts all members that it names, it uses no recorded
// endpoint.
#ifndef BRAMAH_CORE_REPLICA_PEERS_ADDRESSES_H_
#define BRAMAH_CORE_REPLICA_PEERS_ADDRESSES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "core/replica/config.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// In each function, `latest` is the latest configuration in the replica's log.
class Addresses {
 public:
  // `config` outlives it.
  explicit Addresses(const ServerConfig* config) : config_(config) {}

  // Returns where `member` is, or "" if this replica may not use the only endpoint that it knows. With `prefers_listed`, a listed
  // endpoint also counts at a replica that is not elsewhere.
  std::string Of(const v1::Configuration& latest, const v1::Member& member, bool prefers_listed = false) const;
  // Returns `shown` for a client: each member has the endpoint of Of, and `recorded_endpoint` if that differs.
  v1::Configuration ForClients(const v1::Configuration& latest, v1::Configuration shown) const;
  // Returns `latest` with the endpoints of Of, if all members that the list names have moved.
  std::optional<v1::Configuration> WithAllMoves(const v1::Configuration& latest) const;

  // Returns the recorded endpoint at which a replica that is elsewhere should look for itself, or "".
  std::string ToQuery(const v1::Configuration& latest) const;
  // This process has answered its own query at `endpoint`.
  void FoundItselfAt(std::string endpoint) { found_at_ = std::move(endpoint); }

 private:
  enum class Place : uint8_t { kAsRecorded, kElsewhere, kAllMoved };

  Place PlaceIn(const v1::Configuration& latest) const;
  // Returns the member's listed endpoint, or null if the list does not name it.
  const std::string* Listed(const v1::Member& member) const;

  const ServerConfig* config_;
  std::string found_at_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_ADDRESSES_H_
