// What a replica decides with --rejoin [D-127].
//
//   operator.rejoin  a voter on its own disk keeps its id; a replica whose directory is damaged or stale, or that a master shows
//                    to have no place, takes a new one; that comes from a master, and the cell has not used it
#ifndef BRAMAH_SIM_CHECK_OPERATOR_REJOIN_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_REJOIN_CHECKER_H_

#include <cstdint>
#include <optional>

#include "core/api/effects.h"
#include "core/wire/wire.pb.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

// The replica with the status `own` has heard `other`, and is to take the id `chosen`. `committed` is the cell's latest committed
// configuration, which may be newer than that of `other`.
void CheckRejoin(Time at, const v1::Configuration& committed, const v1::StatusReply& own, const v1::StatusReply& other,
                 std::optional<uint32_t> chosen, Reporter& reporter);

// The same for the replica `id`, which has halted for the reason `why`.
void CheckRejoinAfterHalt(Time at, uint32_t id, HaltReason why, const v1::StatusReply& other, std::optional<uint32_t> chosen,
                          Reporter& reporter);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_REJOIN_CHECKER_H_
