// Takes a picture of the processes of a simulated world at the present moment: their roles, logs, sessions, locks and timers.
// sim/plan/state.proto describes the fields, and state_text.h prints them.
#ifndef BRAMAH_SIM_TRACE_STATE_H_
#define BRAMAH_SIM_TRACE_STATE_H_

#include <vector>

#include "sim/plan/state.pb.h"
#include "sim/world/world.h"

namespace bramah::sim {

// Returns the state of `processes`, with the messages that are in flight from or to them.
v1::State StateOf(const World& world, const std::vector<ProcessId>& processes);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_STATE_H_
