// Which refusals of a call have a cause in one state of a cell. The model reads the state, and asks none of the cell's decisions.
// It gives every code whose condition holds, whichever the cell would test first.
#ifndef BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_
#define BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_

#include <string>

#include "core/cell/cell.h"
#include "sim/check/causes/code_set.h"

namespace bramah::sim {

// Returns the refusals for which the command alone gives a cause.
CodeSet RefusalsOfForm(const v1::Command& command);

// Returns the refusals for which the state gives a cause. `command` is as in OpenCall, and `session` is none for a stale read.
CodeSet RefusalsInState(const cell::Cell& cell, const cell::Limits& limits, SessionId session, const std::string& principal,
                        const v1::Command& command);

// What a master can know of the members.
struct MemberFacts {
  const v1::Configuration* configuration = nullptr;
  bool committed = true;       // The configuration is committed, and so is the feature that changes need.
  bool all_respond = true;     // Every member has responded within an election timeout.
  Duration leaver_silent = 0;  // The member that is to leave has not responded for at least this long.
};

// Returns the refusals of a CHANGE_MEMBERS or HAND_OVER that have a cause.
CodeSet RefusalsOfMembers(const MemberFacts& facts, const v1::Command& command);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_
