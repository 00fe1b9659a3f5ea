// A read-only look into a server for checkers, traces and status; decides nothing.
#ifndef BRAMAH_CORE_REPLICA_VIEW_H_
#define BRAMAH_CORE_REPLICA_VIEW_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/raft/log.h"
#include "core/wire/wire.pb.h"

namespace bramah::cell {
class Cell;
}

namespace bramah::raft {
class Raft;
}

namespace bramah::replica {

enum class Role : uint8_t { kFollower, kCandidate, kLeader };
enum class Phase : uint8_t { kNone, kRecovering, kServing };

class Channels;
class Master;

// What a leader knows of another member; see raft::Progress.
struct FollowerView {
  enum State : uint8_t { kProbe, kReplicate, kSnapshot };

  ReplicaId id;
  State state = kProbe;
  LogIndex match;
  LogIndex next;
  uint64_t unacknowledged = 0;  // messages with entries or chunks
};

// A master's lease of one session; see Lease.
struct LeaseView {
  Time end = 0;  // local
  bool closing = false;
  bool keepalive_held = false;
};

struct ServerView {
  // These ask `raft` and `master`, so that their callers need not include those. Without them they return none or false.
  // Returns the last entry that this replica, as leader, knows `peer` to hold.
  LogIndex MatchOf(ReplicaId peer) const;
  // Returns whether the leader's snapshot has arrived completely, and waits to be installed.
  bool HasIncomingSnapshot() const;
  // Returns whether the leader's snapshot is being written to the disk.
  bool IsInstallingSnapshot() const;
  // Returns whether this replica, as master, keeps a client's write out of its log because of a disk.
  bool DefersWrites() const;
  // Returns none unless this replica leads.
  std::vector<FollowerView> Followers() const;
  // Returns nothing unless this replica, as master, keeps a lease for the session.
  std::optional<LeaseView> LeaseOf(SessionId session) const;
  // Returns the bits of v1::CacheClass of `id` that this master would invalidate at the proxy with the connection `link`, or, if
  // that is none, at the session.
  uint32_t CachedClasses(SessionId session, ConnId link, uint64_t id) const;

  bool ready = false;   // recovered and taking part
  bool halted = false;
  v1::Standing standing = v1::STANDING_MEMBER;
  uint64_t cell_id = 0;    // that it announces; 0: it does not know yet
  bool lets_cache = true;  // as master it grants cache leases; false only during a transfer
  bool transferring = false;  // about to be stopped, it had better not be yet: another is to lead first, and all is to be synced
  bool hands_over = false;    // the part of that in which a leader makes room for a successor
  Role role = Role::kFollower;
  Phase phase = Phase::kNone;
  Term term;
  ReplicaId vote;
  ReplicaId leader;     // believed leader of `term`, none if unknown
  Epoch epoch;          // of the mastership, if phase is not kNone
  LogIndex commit;
  LogIndex applied;
  uint64_t sessions = 0;  // that live, as far as is applied here
  LogIndex durable;     // this replica's log is durable up to here, or written, see Durability
  // Lowest log index whose entry was appended or replaced by the last Step; none if the log did not change. After a snapshot
  // was installed it is the snapshot's index + 1 and `log` is empty.
  LogIndex changed_from;
  // Local instant since which the oldest write waits for caches to be flushed, and how long a lease is at most, as far as is
  // applied here; kNever: none waits.
  Time held_since = kNever;
  Duration lease_max = 0;
  Time delays_requests_until = kNever;  // local; when the rate limit lets the last waiting request go; kNever: none waits
  int64_t rho_ppm = 0;       // bound on the rate error of clocks that the cell works by; 0 before it is ready
  Time authority_until = 0;  // local; the leader may act strictly before this instant [L1]; 0: no authority
  const raft::Raft* raft = nullptr;
  const Master* master = nullptr;
  const Channels* channels = nullptr;
  const raft::Log* log = nullptr;
  const v1::Configuration* configuration = nullptr;  // that it goes by
  LogIndex configured_at;  // the entry that holds it; none: it was started with it
  const cell::Cell* cell = nullptr;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_VIEW_H_
