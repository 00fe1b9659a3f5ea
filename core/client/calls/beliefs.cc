#include "core/client/calls/beliefs.h"

#include <algorithm>
#include <utility>

namespace bramah::client {
namespace {

void Tell(CoreEvent::Kind kind, SessionId session, const HeldLock& lock, Effects& out) {
  CoreEvent& event = out.Event(kind);
  event.session = session;
  event.handle = lock.handle;
  event.generation = lock.generation;
  event.mode = lock.mode;
}

}  // namespace

ptrdiff_t Beliefs::PlaceOf(HandleId handle) const {
  const auto is_before = [handle](const HeldLock& held) { return held.handle < handle; };
  return std::partition_point(held_.begin(), held_.end(), is_before) - held_.begin();
}

bool Beliefs::Holds(HandleId handle) const {
  const auto at = held_.begin() + PlaceOf(handle);
  return at != held_.end() && at->handle == handle;
}

void Beliefs::Start(SessionId session, HeldLock lock, Effects& out) {
  auto at = held_.begin() + PlaceOf(lock.handle);
  if (at != held_.end() && at->handle == lock.handle) {
    if (at->generation == lock.generation && at->mode == lock.mode) return;
    Tell(CoreEvent::kLockDropped, session, *at, out);
    *at = std::move(lock);
  } else {
    paths_.insert(lock.path);
    at = held_.insert(at, std::move(lock));
  }
  Tell(CoreEvent::kLockHeld, session, *at, out);
}

void Beliefs::End(SessionId session, HandleId handle, Effects& out) {
  if (!Holds(handle)) return;
  const auto at = held_.begin() + PlaceOf(handle);
  paths_.erase(paths_.find(at->path));
  Tell(CoreEvent::kLockDropped, session, *at, out);
  held_.erase(at);
}

void Beliefs::EndAll(SessionId session, Effects& out) {
  for (const HeldLock& lock : held_) Tell(CoreEvent::kLockDropped, session, lock, out);
  held_.clear();
  paths_.clear();
}

}  // namespace bramah::client
