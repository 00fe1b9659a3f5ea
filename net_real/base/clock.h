// The only clock that the real world reads: it counts the time that the machine slept, so that nobody comes back believing in a
// lease that ran out meanwhile, and no time daemon adjusts it, however far the wall clock is off.
#ifndef BRAMAH_NET_REAL_BASE_CLOCK_H_
#define BRAMAH_NET_REAL_BASE_CLOCK_H_

#include <chrono>
#include <cstdint>

#include "asio/basic_waitable_timer.hpp"
#include "core/base/time.h"

namespace bramah::net_real {

// The clock as one of chrono's.
struct BootClock {
  using rep = int64_t;
  using period = std::nano;
  using duration = std::chrono::nanoseconds;
  using time_point = std::chrono::time_point<BootClock>;
  static constexpr bool is_steady = true;
  static time_point now() noexcept;
};

// The kernel timer below Asio does not count sleep, and follows the time daemon. Waiting in slices bounds how late a deadline is
// noticed.
struct SlicedWait {
  static BootClock::duration to_wait_duration(const BootClock::duration& d) { return d < kSlice ? d : kSlice; }
  static BootClock::duration to_wait_duration(const BootClock::time_point& t) { return to_wait_duration(t - BootClock::now()); }
  static constexpr BootClock::duration kSlice = std::chrono::milliseconds(200);
};

using BootTimer = asio::basic_waitable_timer<BootClock, SlicedWait>;

// The reading now, in the unit that the core uses: CLOCK_MONOTONIC_RAW and SleptSoFar(). Never goes back.
Time Now();
BootClock::time_point ToTimePoint(Time at);

// How long the machine has slept since it started. Known to a fraction of a millisecond, and never becomes less. How long a sleep
// was some machines know to the second only.
Duration SleptSoFar();

// The two in one: `raw` does not count sleep.
struct ClockReading {
  Time now = 0;
  Time raw = 0;
  Duration error = 0;      // at most so much is wrong with the difference
  Duration suspended = 0;  // since the machine started
};
ClockReading ReadClocks();

// The date, which clients of the ZooKeeper port are told. Nothing is measured with it.
int64_t UnixMilliseconds();

// 64 bits from the kernel's generator: the seed of one incarnation of a node, or half of a secret.
uint64_t EntropySeed();

// Another number after each start of the machine; 0: the kernel does not tell.
uint64_t MachineStart();

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_CLOCK_H_
