// PendingSessions: sessions that clients have asked a master for and that do not exist yet. Soft state of one mastership.
#ifndef BRAMAH_CORE_REPLICA_MASTER_PENDING_SESSIONS_H_
#define BRAMAH_CORE_REPLICA_MASTER_PENDING_SESSIONS_H_

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// A client's request for a session.
struct Creation {
  ConnId conn;
  std::string principal;
  v1::CreateSession request;
  Time received = 0;  // of the first copy of its nonce: the hold of the response counts from here
};

// Each request is in one of three stages. A copy of a request replaces the connection and keeps the time of receipt.
class PendingSessions {
 public:
  // At most `capacity` requests wait in each of the first two stages; a client whose request is dropped sends it again.
  explicit PendingSessions(size_t capacity) : capacity_(capacity) {}

  // ---- deferred until the master serves
  void Defer(const Creation& creation);
  std::vector<Creation> TakeDeferred();

  // ---- waiting for the end of the session that it takes over
  bool HasRoomForTakeover() const { return takeovers_.size() < capacity_; }
  // A later life of the client replaces an earlier one.
  void AwaitEnd(const Creation& creation);
  // `session` has ended for `reason`. Returns the request that waited for that.
  std::optional<Creation> Ended(SessionId session, v1::SessionEnd reason);
  // Why a session that does not exist has ended. Only recent takeovers are remembered.
  v1::SessionEnd ReasonOf(SessionId session) const;

  // ---- proposed, and not yet applied
  void Proposed(const Creation& creation) { proposed_[KeyOf(creation.request)] = creation; }
  // True if `creation` is a copy of a proposed request; the response then goes to its connection.
  bool Redirect(const Creation& creation);
  // The request that `command`, a CREATE_SESSION, was proposed for; none if another master proposed it.
  std::optional<Creation> Applied(const v1::Command& command);
  size_t proposed() const { return proposed_.size(); }

  // The requests of all stages.
  std::vector<Creation> All() const;

 private:
  using Key = std::pair<uint64_t, uint64_t>;  // the nonce
  static Key KeyOf(const v1::CreateSession& request) { return {request.nonce_high(), request.nonce_low()}; }

  size_t capacity_;
  absl::btree_map<Key, Creation> deferred_;
  absl::btree_map<SessionId, Creation> takeovers_;  // by the session that is taken over
  absl::btree_map<Key, Creation> proposed_;
  absl::btree_set<SessionId> taken_over_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_PENDING_SESSIONS_H_
