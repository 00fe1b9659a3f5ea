#include "sim/base/local_clock.h"

#include <cstdlib>

namespace bramah::sim {

Time LocalClock::ToReal(Time local) const {
  if (local == kNever) return kNever;
  // local * million / (million + ppm) without overflow; off by a few units, because each part is rounded, as ToLocal is.
  const int64_t scale = kMillion + drift_ppm;
  if (scale == 0) return local <= offset ? 0 : kNever;  // it stands still
  const Time since = local - offset;
  if (drift_ppm == 0) return since;
  const bool fits = std::abs(since) < INT64_MAX / kMillion;  // then one division is enough
  Time real = fits ? since * kMillion / scale : since / scale * kMillion + since % scale * kMillion / scale;
  while (ToLocal(real) < local) ++real;
  while (ToLocal(real - 1) >= local) --real;
  return real;
}

}  // namespace bramah::sim
