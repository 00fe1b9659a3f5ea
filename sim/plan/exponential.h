// The exponential distribution in integer arithmetic, for the distances between Poisson arrivals.
#ifndef BRAMAH_SIM_PLAN_EXPONENTIAL_H_
#define BRAMAH_SIM_PLAN_EXPONENTIAL_H_

#include <bit>
#include <cstdint>

#include "core/base/time.h"

namespace bramah::sim {

// Maps a draw to an exponentially distributed duration: -mean * ln(u), where u is the draw's share of 2^64. The result is at most
// 45 times the mean. REQUIRES: `mean` is from 0 to kTimeMax.
constexpr Duration Exponential(uint64_t draw, Duration mean) {
  constexpr int kFractionBits = 31;
  constexpr uint64_t kOne = uint64_t{1} << kFractionBits;
  constexpr uint64_t kLnOfTwo = 1'488'522'236;  // In units of 1 / kOne.
  const uint64_t positive = draw | 1;
  const int zeros = std::countl_zero(positive);
  // The share is mantissa / 2^(zeros + 1), with a mantissa from 1 to 2. Each squaring yields one bit of its binary logarithm.
  uint64_t mantissa = positive << zeros >> (63 - kFractionBits);
  uint64_t minus_log = static_cast<uint64_t>(zeros + 1) * kOne;
  for (uint64_t bit = kOne / 2; bit != 0; bit /= 2) {
    mantissa = mantissa * mantissa / kOne;
    if (mantissa < 2 * kOne) continue;
    mantissa /= 2;
    minus_log -= bit;
  }
  return static_cast<Duration>(static_cast<unsigned __int128>(mean) * minus_log * kLnOfTwo >> (2 * kFractionBits));
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_EXPONENTIAL_H_
