// How a simulated application carries out RANDOM operations. Each makes one call, which random_call.h draws, or the calls of one
// walk through a tree. An operation that opens a handle keeps it for its hold_ns, and the client's other RANDOM operations use
// that handle meanwhile.
#include "sim/app/actor.h"
#include "sim/app/random_call.h"

namespace bramah::sim {

void Actor::BeginRandom(uint32_t id) {
  // In an outage, further calls would pile up and could only expire. So only one client in 16 goes on making them.
  constexpr uint32_t kCallsInFlightMax = 32;
  const bool piles_up_calls = (seed_ + number_) % 16 == 0;
  if (calls_in_flight_ > kCallsInFlightMax && !piles_up_calls) return EndTask(id);

  Task& task = tasks_[id];
  CallMaterial material{.handles = {}, .sequencer = sequencer_, .contents = Value(task.operation)};
  for (const Task& other : tasks_) {
    const bool holds_handle = other.stage == Stage::kHolding && other.session == session_ordinal_ && !other.drawn_path.empty();
    if (!holds_handle) continue;
    // No call goes through a handle on the directory of a round, which all other calls of the round need.
    const bool is_round_directory = other.drawn_path.rfind('/') == 0;
    if (!is_round_directory) material.handles.push_back({.id = other.handle, .path = other.drawn_path});
  }
  const RandomCall call = DrawCall(OperationOf(task), material);
  task.drawn_path = call.path;
  task.own_handle = call.command.kind() == v1::OPEN;
  // In the stage kClosing, the response ends the task.
  task.stage = task.own_handle ? Stage::kOpening : Stage::kClosing;
  NewCall(id, call.command.kind(), call.path) = call.command;
}

// `step` is a copy, because the next call may take its slot.
void Actor::GoOnWithWalk(uint32_t id, v1::Command step, const v1::Outcome& outcome) {
  step.set_cursor(outcome.instance());
  step.clear_compare();
  NewCall(id, v1::SET_TREE_ACL, step.path()) = step;
}

}  // namespace bramah::sim
