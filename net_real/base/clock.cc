#include "net_real/base/clock.h"

#include <sys/random.h>
#include <time.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <string>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace bramah::net_real {

BootClock::time_point BootClock::now() noexcept { return ToTimePoint(Now()); }

namespace {

Time Read(clockid_t clock) {
  timespec reading;
  BRAMAH_CHECK(clock_gettime(clock, &reading) == 0);
  return static_cast<Time>(reading.tv_sec) * kSecond + reading.tv_nsec;
}

// What the one clock that counts sleep is ahead of the one that does not. They cannot be read at once: this is at most the truth,
// and less by what passed between the readings.
Duration AtLeastSlept() {
  const Time with_sleep = Read(CLOCK_BOOTTIME);
  return with_sleep - Read(CLOCK_MONOTONIC);
}

// Whoever is interrupted between the readings tries again; the best of a few is good to microseconds.
Duration FirstLook() {
  Duration most = AtLeastSlept();
  for (int attempt = 0; attempt < 20; ++attempt) most = std::max(most, AtLeastSlept());
  return most;
}

}  // namespace

Time Now() { return ReadClocks().now; }

Duration SleptSoFar() {
  // The initialiser is a constant: a fork during any other would block the child here for ever.
  static constinit std::atomic<Duration> most = INT64_MIN;
  Duration known = most.load(std::memory_order_relaxed);
  const Duration slept = known == INT64_MIN ? FirstLook() : AtLeastSlept();
  while (known < slept && !most.compare_exchange_weak(known, slept, std::memory_order_relaxed)) continue;
  return std::max(known, slept);
}

BootClock::time_point ToTimePoint(Time at) { return BootClock::time_point(BootClock::duration(at)); }

// The raw clock first: whoever falls asleep between the two readings gets the later instant.
ClockReading ReadClocks() {
  const Time raw = Read(CLOCK_MONOTONIC_RAW);
  const Duration slept = SleptSoFar();
  return {raw + slept, raw, kMillisecond, slept};
}

int64_t UnixMilliseconds() {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

uint64_t EntropySeed() {
  uint64_t seed = 0;
  BRAMAH_CHECK(getrandom(&seed, sizeof(seed), 0) == sizeof(seed));
  return seed;
}

uint64_t MachineStart() {
  std::ifstream file("/proc/sys/kernel/random/boot_id");
  std::string id;
  return std::getline(file, id) && !id.empty() ? Hash64(id) : 0;
}

}  // namespace bramah::net_real
