// RANDOM operations. One that opens a handle keeps it for hold_ns, and the others use such handles.
#include "sim/app/actor.h"
#include "sim/app/random_call.h"

namespace bramah::sim {

void Actor::BeginRandom(uint32_t id) {
  // In an outage, most clients do not pile up calls that could only expire.
  if (calls_in_flight_ > 32 && (seed_ + number_) % 16 != 0) return EndTask(id);
  Task& task = tasks_[id];
  CallMaterial material{{}, sequencer_, Value(task.operation)};
  for (const Task& other : tasks_) {
    const bool lends = other.stage == Stage::kHolding && other.session == session_ordinal_ && !other.drawn_path.empty();
    if (lends && other.drawn_path.rfind('/') > 0) material.handles.push_back({other.handle, other.drawn_path});
  }
  const RandomCall call = DrawCall(OperationOf(task), material);
  task.drawn_path = call.path;
  task.own_handle = call.command.kind() == v1::OPEN;
  task.stage = task.own_handle ? Stage::kOpening : Stage::kClosing;
  NewCall(id, call.command.kind(), call.path) = call.command;
}

}  // namespace bramah::sim
