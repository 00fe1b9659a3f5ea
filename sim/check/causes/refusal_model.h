// The model by which RefusalChecker decides whether a refusal has a cause. For a call and one state of a cell, the model returns
// every code whose condition holds, whichever of them the cell would test first. It reads the cell's state but calls none of the
// cell's code that decides on refusals, so that a mistake in that code shows.
#ifndef BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_
#define BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_

#include <string>

#include "core/cell/cell.h"
#include "sim/check/causes/code_set.h"

namespace bramah::sim {

// Returns the refusals for which the command alone gives a cause, such as a bad name or contents that are too large.
CodeSet RefusalsOfForm(const v1::Command& command);

// Returns the refusals for which the state gives a cause. `command` is completed as OpenCall describes, and `principal`
// is the caller's. `session` is none for a stale read and for OPEN_SESSION.
CodeSet RefusalsInState(const cell::Cell& cell, const cell::Limits& limits, SessionId session, const std::string& principal,
                        const v1::Command& command);

// What a master can know of the members when it decides on a change of them.
struct MemberFacts {
  const v1::Configuration* configuration = nullptr;  // The members. Must not be null.
  bool committed = true;                             // Whether the configuration is committed.
  bool all_respond = true;                           // Whether every member has certainly responded within an election timeout.
  Duration leaver_silent = 0;                        // For how long, at least, the member that is to leave has not responded.
};

// Returns the refusals of a CHANGE_MEMBERS or HAND_OVER that have a cause.
CodeSet RefusalsOfMembers(const MemberFacts& facts, const v1::Command& command);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_
