// Features: how releases tell each other what they know, as bits of v1::Feature [D-63, D-66].
#ifndef BRAMAH_CORE_API_FEATURES_H_
#define BRAMAH_CORE_API_FEATURES_H_

#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah {

// The bits that releases 0.5 and 0.6 announce, which are all up to this one. No process works with a replica that lacks one, and
// no master serves before its cell has them. So only the state machine, which also applies the entries of earlier releases, tests
// them.
inline constexpr uint64_t kBaseline = 2 * v1::FEATURE_ANY_REPLICA - 1;
// The bits that this release knows. A cell gets one beyond the baseline when all of its members have announced it.
inline constexpr uint64_t kFeatures = kBaseline | v1::FEATURE_GENERATIONS | v1::FEATURE_RIGHTS | v1::FEATURE_OWN_REMOVALS |
                                      v1::FEATURE_OPEN_LOCKS | v1::FEATURE_TREES;

constexpr bool HasBaseline(uint64_t features) { return (features & kBaseline) == kBaseline; }

// Why a replica without the baseline is rejected.
inline constexpr char kBeforeBaseline[] = "that replica runs release 0.4 or earlier; upgrade it";

}  // namespace bramah

#endif  // BRAMAH_CORE_API_FEATURES_H_
