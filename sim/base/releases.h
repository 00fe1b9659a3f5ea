// The features of simulated releases.
#ifndef BRAMAH_SIM_BASE_RELEASES_H_
#define BRAMAH_SIM_BASE_RELEASES_H_

#include <cstdint>

#include "core/api/features.h"

namespace bramah::sim {

// What a simulated replica knows; one of an earlier release has only kBaseline. The extra bit stands for the next feature, so
// that every simulation runs the gate for new features [D-66].
inline constexpr uint64_t kSimulatedFeatures = kFeatures | uint64_t{1} << 40;

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_RELEASES_H_
