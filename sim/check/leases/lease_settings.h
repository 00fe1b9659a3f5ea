// The values that the lease checkers take from a plan, which they may not read themselves.
#ifndef BRAMAH_SIM_CHECK_LEASES_LEASE_SETTINGS_H_
#define BRAMAH_SIM_CHECK_LEASES_LEASE_SETTINGS_H_

#include <cstdint>

#include "absl/numeric/int128.h"
#include "core/base/time.h"
#include "sim/base/decision.h"

namespace bramah::sim {

// An instant before every clock reading. A duration can be added to it or subtracted from it without overflow.
inline constexpr Time kLongAgo = INT64_MIN / 2;

struct LeaseSettings {
  Duration election_min = 0;  // E_min of [L1]: how long a voter refuses to vote after it has heard from a leader.
  int64_t rho_ppm = 0;        // The bound on the rate error of a clock, in parts per million.
  bool quorum_reads = false;  // Whether a master proves its authority by a confirmed round instead of its leader lease.
  uint64_t zookeeper_window = 256 << 10;  // The number of bytes that a ZooKeeper client may leave unread.
  Quorums quorums = {};

  // Returns how long a process may rely on what another has promised for `length`: that length less the drift, rounded
  // down. The arithmetic is not shared with the core, so that a mistake in the core's shows.
  Duration Claimable(Duration length) const {
    return static_cast<Duration>(absl::int128(length) * (kMillion - rho_ppm) / (kMillion + rho_ppm));
  }
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_LEASE_SETTINGS_H_
