// The record of a process's cell [D-100]. It outlives sessions and judges every connection, so that a process does not move to
// another cell that has taken over an address, back to an incarnation that a restore has replaced, or on to a restore drill
// or a copy.
#ifndef BRAMAH_CORE_CLIENT_SESSION_CELL_RECORD_H_
#define BRAMAH_CORE_CLIENT_SESSION_CELL_RECORD_H_

#include <string>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah::client {

// The cell that a server names in its handshake, without members.
v1::CellRecord CellOf(const v1::Hello& hello);
// The same of a server that has since responded as the master of cell `id` in `epoch`, unless these are 0.
v1::CellRecord CellOf(const v1::Hello& hello, uint64_t id, Epoch epoch);

// Returns why a process with `record` must not use the cell `met`, as cause and remedy. Empty if `met` is the recorded cell, or
// says too little to tell: check again when its master has responded. A later incarnation may be used only if it never ran
// beside the recorded cell, and that is gone at `now`. `record` notes the first meeting, after which the cell is not gone for
// `search`: a process that was idle or paused has yet to look for it.
std::string WhyForeign(v1::CellRecord& record, const v1::CellRecord& met, Time now, Duration search);

// Updates `record` with what `met` says, unless that is foreign even if the recorded cell is gone. Returns whether it is not.
bool Adopt(const v1::CellRecord& met, v1::CellRecord& record);

// The recorded cell has served the process, so it is not gone before `gone_at`, and what the process has met were drills.
void NoteService(Time gone_at, v1::CellRecord& record);

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_CELL_RECORD_H_
