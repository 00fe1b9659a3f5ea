// Prints the state of simulated processes (state.h) as text and as JSON. Both forms use reflection, so a new field of state.proto
// needs no code here if it is a list of messages, an enum, a string, a bool or a 64-bit integer.
#ifndef BRAMAH_SIM_TRACE_STATE_TEXT_H_
#define BRAMAH_SIM_TRACE_STATE_TEXT_H_

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/plan/state.pb.h"

namespace bramah::sim {

// Returns lines for people. They show only the end of a long list, and leave out what is empty, false, or a time of 0.
std::vector<std::string> StateLines(const v1::State& state);

// Returns all fields, by their names. For a process that is down, the fields after its status are left out.
nlohmann::ordered_json StateJson(const v1::State& state);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_STATE_TEXT_H_
