// Which refusals of a call have a cause in one state of a cell. The model reads the state, and asks none of the cell's decisions.
// It gives every code whose condition holds, whichever the cell would test first.
#ifndef BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_
#define BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_

#include <string>

#include "core/cell/cell.h"
#include "sim/check/causes/code_set.h"

namespace bramah::sim {

// By the command alone.
CodeSet RefusalsOfForm(const v1::Command& command);

// `command`: as in OpenCall. `session`: none for a stale read.
CodeSet RefusalsInState(const cell::Cell& cell, const cell::Limits& limits, SessionId session, const std::string& principal,
                        const v1::Command& command);

// What a master can know of the members.
struct MemberFacts {
  const v1::Configuration* configuration = nullptr;
  bool committed = true;       // the configuration, and the feature that changes need
  bool all_respond = true;     // within an election timeout
  Duration leaver_silent = 0;  // for how long the member that is to leave has not responded, at least
};

// Of CHANGE_MEMBERS and HAND_OVER.
CodeSet RefusalsOfMembers(const MemberFacts& facts, const v1::Command& command);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_REFUSAL_MODEL_H_
