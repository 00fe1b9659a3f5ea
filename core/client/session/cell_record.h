// The record of a process's cell [D-100]. It outlives sessions and judges every connection, so that a process does not move to
// another cell that has taken over an address, or back to an incarnation that a restore has replaced.
#ifndef BRAMAH_CORE_CLIENT_SESSION_CELL_RECORD_H_
#define BRAMAH_CORE_CLIENT_SESSION_CELL_RECORD_H_

#include <string>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah::client {

// The cell that a server names in its handshake, without members.
v1::CellRecord CellOf(const v1::Hello& hello);
// The cell of a master that has responded in `epoch`.
v1::CellRecord CellOf(const std::string& name, uint64_t id, Epoch epoch);

// Returns why a process with `record` must not use the cell `met`, as cause and remedy. Empty if `met` is the recorded cell or a
// later incarnation, or says too little to tell: check again when its master has responded.
std::string WhyForeign(const v1::CellRecord& record, const v1::CellRecord& met);

// Updates `record` with what `met` says, unless that is foreign. Returns whether it is not.
bool Adopt(const v1::CellRecord& met, v1::CellRecord& record);

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_CELL_RECORD_H_
