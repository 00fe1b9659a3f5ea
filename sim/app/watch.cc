// WATCH operations: handles that are told of events, and what an application does on each.
#include <string>
#include <utility>

#include "sim/app/actor.h"

namespace bramah::sim {

// A watch lasts as long as its node and session; only a second one of the same path takes its place.
void Actor::BeginWatch(uint32_t task) {
  const std::string& path = OperationOf(tasks_[task]).path();
  uint32_t flags = v1::OPEN_READ;
  if (path != "/") flags |= v1::OPEN_MAY_CREATE;
  if (path != "/" && OperationOf(tasks_[task]).through_watch()) flags |= v1::OPEN_WRITE;
  OpenOwn(task, OperationOf(tasks_[task]).observe() ? uint32_t{v1::OPEN_OBSERVE} : flags);
}

// False if there is no handle that watches the path.
bool Actor::UseWatch(uint32_t task) {
  const auto watched = watched_.find(OperationOf(tasks_[task]).path());
  if (watched == watched_.end()) return false;
  tasks_[task].handle = watched->second;
  Perform(task);
  return true;
}

void Actor::OnWatchOpened(uint32_t task, HandleId handle) {
  const std::string& path = OperationOf(tasks_[task]).path();
  const HandleId before = std::exchange(watched_[path], handle);
  if (before) Close(kNoTask, path, before);
  EndTask(task);
}

// As an application would: look, or give up what is gone.
void Actor::Notified(const CoreEvent& event) {
  for (auto at = watched_.begin(); at != watched_.end(); ++at) {
    const auto& [path, handle] = *at;
    if (handle != event.handle || event.session != session_id_) continue;
    if (event.kind == CoreEvent::kHandleInvalid) {
      Close(kNoTask, path, handle);
      watched_.erase(at);
      return;
    }
    NewCall(kNoTask, path == "/" ? v1::READ_DIR : v1::GET_CONTENTS, path).set_handle(handle.value());
    return;
  }
}

}  // namespace bramah::sim
