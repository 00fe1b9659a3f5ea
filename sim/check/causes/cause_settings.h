// What the checkers of causes take from the plan and from the world, neither of which they may read themselves.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CAUSE_SETTINGS_H_
#define BRAMAH_SIM_CHECK_CAUSES_CAUSE_SETTINGS_H_

#include <cstdint>
#include <functional>

#include "core/base/time.h"
#include "core/cell/cell.h"

namespace bramah::sim {

// A field without a comment is the plan's field or knob of that name. Zero switches a limit or a feature off.
struct CauseSettings {
  uint32_t replicas = 0;
  uint32_t clients = 0;
  uint32_t proxies = 0;
  Time superuser_until = 0;

  Duration lease = 0;
  Duration chosen_lease = 0;
  Duration margin_min = 0;  // At least this much of any lease is left when it is renewed.
  Duration margin = 0;
  Duration keepalive_spacing = 0;
  Duration grace = 0;
  Duration stall = 2 * kSecond;  // A client that waits leaves a connection after so much silence.
  int64_t rho_ppm = 0;
  Duration overload_credit_max = 0;  // Waits postpone an expiry by this much at most [L13].
  Duration heartbeat = 0;

  cell::Limits limits = {};  // The cell's limits on sessions and handles.
  uint32_t clients_max = 0;
  uint32_t proxy_clients_max = 0;
  uint64_t request_rate = 0;

  bool client_cache = false;
  bool quorum_reads = false;
  uint32_t session_cache_max = 0;

  uint64_t snapshot_after_entries = 10'000;
  uint64_t save_work_max = 1'000;
  Duration save_pause = 2 * kMillisecond;
  Duration dead_for = 0;
  Duration election_min = 0;
  Duration reap_every = 0;  // An empty container is deleted after one to two of these.
  uint32_t requests_inflight_max = 4'096;
};

// Returns when a fault last kept client or proxy N from reaching a master, in real time.
using LastDisruption = std::function<Time(uint32_t)>;

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CAUSE_SETTINGS_H_
