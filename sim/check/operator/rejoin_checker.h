// Checks the decisions of a replica that runs with --rejoin [D-127]. Such a replica asks the others for their status. If it has
// lost its place in the cell, it takes a new id and waits as a spare.
//
// operator.rejoin:
//   - A replica that the cell has as a voter, on its present disk, keeps its id.
//   - A replica takes a new id if a master shows that it has no place, or if its directory is damaged or stale and a master
//   answers.
//   - A replica that has halted for a reason that a new directory would not cure keeps its id.
//   - The new id rests on the committed configuration of a serving master, and the cell has not used it.
//   Broken by: r2 is removed from the cell of r1, r2 and r3, and rejoins with the id 3.
//
// Each decision is a case, and none is skipped. A replica with entries in its log need not act on the word of another cell, or of
// another incarnation of its own.
#ifndef BRAMAH_SIM_CHECK_OPERATOR_REJOIN_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_REJOIN_CHECKER_H_

#include <cstdint>
#include <optional>

#include "core/api/effects.h"
#include "core/wire/wire.pb.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

// Checks the decision of a running replica, whose status is `own`, after it has received the status `other`. `chosen` is the id
// that it decides to take, or none if it stays as it is. `committed` is the cell's latest committed configuration, which may be
// newer than that of `other`. `at` is the real time.
void CheckRejoin(Time at, const v1::Configuration& committed, const v1::StatusReply& own, const v1::StatusReply& other,
                 std::optional<uint32_t> chosen, Reporter& reporter);

// Checks the decision of the replica `id`, which has halted for the reason `why`. The other parameters are as in CheckRejoin.
void CheckRejoinAfterHalt(Time at, uint32_t id, HaltReason why, const v1::StatusReply& other, std::optional<uint32_t> chosen,
                          Reporter& reporter);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_REJOIN_CHECKER_H_
