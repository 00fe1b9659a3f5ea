// What operations do around a lock or an ephemeral file: hold, give up waiting, release.
#include "sim/app/actor.h"

namespace bramah::sim {

// Some forget that they hold the lock. In the same mode that changes nothing, in the other it is refused.
bool Actor::AcquireAgain(uint32_t id) {
  Task& task = tasks_[id];
  const v1::Operation& operation = OperationOf(task);
  if (!operation.again() || task.again) return false;
  task.again = true;
  task.stage = Stage::kAgain;
  v1::Command& command = NewCall(id, v1::ACQUIRE, operation.path());
  command.set_handle(task.handle.value());
  command.set_mode(operation.shared() != (operation.at_ns() % 4 == 0) ? v1::SHARED : v1::EXCLUSIVE);
  command.set_try_only(operation.kind() == v1::Operation::TRY_LOCK);
  return true;
}

void Actor::Hold(uint32_t task) {
  if (AcquireAgain(task)) return;
  tasks_[task].stage = Stage::kHolding;
  wishes_.push_back({Wish::kWake, task, OperationOf(tasks_[task]).hold_ns()});
}

// The end of a hold. Of the locks on own handles, every other one is not released but goes with its handle, and every fourth of
// these handles is poisoned before it is closed.
void Actor::LetGo(uint32_t id) {
  Task& task = tasks_[id];
  if (task.stage != Stage::kHolding) return;
  const v1::Operation& operation = OperationOf(task);
  if (task.session != session_ordinal_ || session_ != Session::kOpen) return EndTask(id);
  if (operation.kind() == v1::Operation::SET_ACL) return Perform(id);
  if (operation.kind() == v1::Operation::RANDOM) {
    task.stage = Stage::kClosing;
    return Close(id, task.drawn_path, task.handle);
  }
  UseFenceOnceMore(id);
  const bool lock = operation.kind() != v1::Operation::EPHEMERAL;
  if (lock && task.own_handle && operation.at_ns() % 8 == 0) {
    task.stage = Stage::kPoisoning;
    NewCall(id, v1::POISON, operation.path()).set_handle(task.handle.value());
    return;
  }
  if (!lock || (task.own_handle && operation.at_ns() % 2 == 0)) {
    task.stage = Stage::kClosing;
    return Close(id, operation.path(), task.handle);
  }
  task.stage = Stage::kReleasing;
  NewCall(id, v1::RELEASE, operation.path()).set_handle(task.handle.value());
}

// The end of a wait: the answer to its Acquire, if that still waits, is CANCELLED. Who has a handle of his own may close or poison
// it. The wake may have been meant for an earlier task of this number; then somebody has a little less patience.
void Actor::GiveUp(uint32_t id) {
  Task& task = tasks_[id];
  const v1::Operation& operation = OperationOf(task);
  const bool waits = task.stage == Stage::kCalling && operation.patience_ns() > 0 && !task.gave_up;
  if (!waits || task.session != session_ordinal_ || session_ != Session::kOpen) return;
  task.gave_up = true;
  const int64_t how = task.own_handle ? operation.at_ns() % 4 : 0;
  const v1::CommandKind kind = how == 1 ? v1::CLOSE : how == 2 ? v1::POISON : v1::RELEASE;
  NewCall(kNoTask, kind, operation.path()).set_handle(task.handle.value());
}

void Actor::LetGone(uint32_t task) {
  if (!TryFenceInVain(task)) EndTask(task);
}

}  // namespace bramah::sim
