// What the checkers of causes need to know about the plan and the world. A checker may read neither itself, so
// sim/run/checks/settings.cc fills in CauseSettings, and CheckerSuite supplies LastDisruption.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CAUSE_SETTINGS_H_
#define BRAMAH_SIM_CHECK_CAUSES_CAUSE_SETTINGS_H_

#include <cstdint>
#include <functional>

#include "core/base/time.h"
#include "core/cell/cell.h"

namespace bramah::sim {

// The values that are in force in a run. Knobs in sim/plan/plan.proto says more about most of them.
struct CauseSettings {
  // ---- Processes.
  uint32_t replicas = 0;
  uint32_t clients = 0;      // The number of clients, including the proxies.
  uint32_t proxies = 0;      // The clients c1 to cN are also proxies.
  Time superuser_until = 0;  // Replicas that start at this real time or later have no superuser. 0 if the plan sets no such time.

  // ---- Sessions.
  Duration lease = 0;                // The length of a session lease without load.
  Duration chosen_lease = 0;         // The lease that some clients choose for themselves. 0 if none does.
  Duration margin_min = 0;           // At least this much of any lease is left when it is renewed.
  Duration margin = 0;               // A master answers a KeepAlive when this much of the cell's usual lease is left.
  Duration keepalive_spacing = 0;    // Leases grow until all sessions together send one KeepAlive in this time [D-25].
  Duration grace = 0;                // A client keeps its session in jeopardy for this long after its lease has ended.
  Duration stall = 2 * kSecond;      // A client that waits leaves a connection after so much silence.
  int64_t rho_ppm = 0;               // The bound on the rate error of clocks, in parts per million.
  Duration overload_credit_max = 0;  // Waits postpone an expiry by this much at most [L13].
  Duration heartbeat = 0;            // The time between two heartbeats of a leader.

  // ---- Limits. Each of the four numbers is 0 unless the plan lowers the product's default.
  cell::Limits limits = {};        // The cell's limits on sessions, handles and bytes.
  uint64_t volume_bytes = 0;       // The size of each replica's volume.
  uint32_t clients_max = 0;        // The most clients that a replica admits.
  uint32_t proxy_clients_max = 0;  // The most clients that a proxy admits.
  uint64_t request_rate = 0;       // The requests per second of one principal, beyond which they are delayed.

  // ---- Reads and caches.
  bool client_cache = false;       // Clients cache what they read.
  bool quorum_reads = false;       // A master confirms each read by a majority round instead of its leader lease.
  uint32_t session_cache_max = 0;  // The most nodes that a session may cache. 0 unless the plan lowers the default.

  // ---- The other work of replicas.
  uint64_t snapshot_after_entries = 10'000;  // A replica with a small state takes a snapshot after this many entries.
  uint64_t save_work_max = 1'000;            // A snapshot is saved in parts of this many small nodes.
  Duration save_pause = 2 * kMillisecond;    // The pause between two such parts.
  Duration dead_for = 0;                     // Automatic replacement takes a member for dead after so much silence.
  Duration election_min = 0;                 // The shortest election timeout.
  Duration reap_every = 0;                   // An empty container znode is deleted after one to two such periods.
  uint32_t requests_inflight_max = 4'096;    // The most writes that a master has proposed and not applied.
};

// Returns when a fault last kept the client or proxy with this number from reaching a master, in real time.
using LastDisruption = std::function<Time(uint32_t)>;

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CAUSE_SETTINGS_H_
