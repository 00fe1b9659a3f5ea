// The values that the checkers of leases take from a plan.
#ifndef BRAMAH_SIM_CHECK_LEASES_LEASE_SETTINGS_H_
#define BRAMAH_SIM_CHECK_LEASES_LEASE_SETTINGS_H_

#include <cstdint>

#include "absl/numeric/int128.h"
#include "core/base/time.h"

namespace bramah::sim {

// This instant precedes every clock reading, and durations can be added to it.
inline constexpr Time kLongAgo = INT64_MIN / 2;

struct LeaseSettings {
  Duration election_min = 0;  // A voter's promise lasts this long.
  int64_t rho_ppm = 0;
  bool quorum_reads = false;
  uint64_t zookeeper_window = 256 << 10;  // A ZooKeeper client may leave so many bytes unread.

  // Returns how long a process may rely on what another has promised for `length`. It does not use the core's arithmetic.
  Duration Claimable(Duration length) const {
    return static_cast<Duration>(absl::int128(length) * (kMillion - rho_ppm) / (kMillion + rho_ppm));
  }
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_LEASE_SETTINGS_H_
