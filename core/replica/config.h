// What one server is told at start. Replicated settings (members, E_min, rho, lease) only bootstrap: once the log has a
// configuration, that one counts.
#ifndef BRAMAH_CORE_REPLICA_CONFIG_H_
#define BRAMAH_CORE_REPLICA_CONFIG_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/admission/limits.h"
#include "core/api/features.h"
#include "core/base/byte_window.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/cell/cell.h"
#include "core/raft/refinements.h"
#include "core/storage/storage.h"
#include "core/wire/frame.h"
#include "core/wire/wire.pb.h"
#include "core/zk/context.h"

namespace bramah::replica {

// How the master proves that its answer is current [D-03]. Both linearizable.
enum class ReadMode : uint8_t {
  kLease,   // authority by L1: no message, needs the clock bound
  kQuorum,  // ReadIndex: one majority round that starts after the request arrived [Diss §6.4]
};

// When a replica with an empty log founds a cell [D-77].
struct FoundingRules {
  bool allowed = true;    // false: it only waits for a cell
  bool with_all = false;  // only if all other members have said that they are empty too [D-126]
  Duration wait = 0;      // for so long after its start it listens for a cell that claims it
};

// How a replica finds the other members, and itself [D-82].
struct PeerDialling {
  Duration retry = 100 * kMillisecond;
  std::string listen;  // The address on which it listens, which may be a wildcard.
  std::string listed;  // Its entry in --members, if ServerConfig::bootstrap lacks that because it has rejoined [D-127].
};

// How fast the state is saved for a snapshot.
struct SavePace {
  uint32_t work_max = 1'000;          // small nodes, or as much work, that are saved at a time
  Duration pause = 2 * kMillisecond;  // between two such parts
};

struct ServerConfig {
  std::string cell = "local";
  ReplicaId self;
  v1::Configuration bootstrap;  // the same on every replica of a new cell; members must contain `self`
  std::vector<std::string> operators;  // of a cell that this replica founds, the same on every founder; empty: everyone [D-75]
  std::string superuser;               // an operator on this replica whatever the ACLs say; empty: nobody
  FoundingRules founding;
  uint64_t features = kFeatures;       // bits of v1::Feature that it knows; simulated releases differ in them

  // Raft timing, this replica's own. An election timeout is drawn from [election_min, 2 * election_min] of the configuration in
  // force. A heartbeat that is too slow for that is shortened.
  Duration heartbeat = 50 * kMillisecond;
  raft::Refinements refinements;
  uint32_t append_entries_max = 64;       // per message, >= 1
  uint64_t append_bytes_max = 1 << 20;    // payload per message; one larger entry still travels alone
  uint32_t append_inflight_max = 8;       // messages per follower before an acknowledgement is needed
  uint64_t snapshot_after_bytes = 1 << 20;   // log bytes since the last snapshot that trigger the next
  uint64_t snapshot_after_entries = 10'000;  // or that many entries
  uint64_t snapshot_growth_bytes = 768 << 10;  // for each so many bytes of the state both allow as much again
  SavePace save;
  uint32_t snapshot_chunk_bytes = 256 << 10;
  uint32_t step_work_max = 256;           // small entries applied, or due sessions served, in one Step; a timer resumes the rest
  PeerDialling dialling;

  ReadMode read_mode = ReadMode::kLease;
  Duration keepalive_margin = 5 * kSecond;  // a KeepAlive is answered when so much of the lease is left [D-24]
  // Leases are made so long, but no longer than a minute, that all sessions together send one KeepAlive per so much; 0: their
  // number does not count [D-25]. Their pings are spaced in proportion [D-106].
  Duration keepalive_spacing = kSecond / 1'500;
  uint32_t session_items_max = 512;         // unacknowledged items of a session from which on it loses events, and is told so
  uint32_t requests_inflight_max = 4'096;   // client commands of each port that are proposed and not yet applied
  uint32_t writes_held_max = 65'536;        // client commands that wait for their turn, or until caches are flushed
  uint32_t writes_per_session_max = 512;    // of both, as many as the client library begins
  uint64_t writes_bytes_max = 64 << 20;     // of both together
  uint32_t session_cache_max = 4'096;       // nodes and absent names of which a session keeps answers; then it starts over
  uint32_t proxy_cache_max = 250'000;       // the same, of a proxy
  uint32_t cache_max = 2'000'000;           // the same, of all sessions together; then no more is kept

  // The largest window of responses to one client. So many bytes a second are also written while a member is behind.
  uint64_t window_bytes = ByteWindow::kLimitMax;
  size_t channels_max = 200'000;            // clients behind all proxies
  cell::Limits limits;
  admission::Limits admission;
  storage::Options storage;
  zk::Options zookeeper;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_CONFIG_H_
