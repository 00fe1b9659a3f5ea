#include "core/client/calls/handles.h"

#include <utility>

#include "core/base/check.h"
#include "core/client/calls/handle_ids.h"

namespace bramah::client {
namespace {

std::vector<HandleId> HandlesIn(const IdIndex& index, uint64_t key) {
  std::vector<HandleId> handles;
  index.ForEach(key, [&handles](uint64_t id) { handles.emplace_back(id); });
  return handles;
}

}  // namespace

Handles::Map::iterator Handles::Add() { return by_id_.try_emplace(HandleId(++last_), Handle()).first; }

void Handles::Opening(HandleId id, uint64_t hold_id) {
  Handle* const handle = Find(id);
  BRAMAH_CHECK(handle != nullptr && !handle->open);
  handle->hold_id = hold_id;
  handle->upsets = upsets_;
  by_hold_id_.Insert(hold_id, id.value());
}

void Handles::Opened(HandleId id, Position instance) {
  Handle* const handle = Find(id);
  BRAMAH_CHECK(handle != nullptr && !handle->open);
  handle->open = true;
  handle->instance = instance;
  by_instance_.Insert(instance.value(), id.value());
}

Handle& Handles::Reopen(HandleId id, Handle handle) {
  by_instance_.Insert(handle.instance.value(), id.value());
  by_hold_id_.Insert(handle.hold_id, id.value());
  reopened_.Insert(AtMaster(id).value(), id.value());
  latest_.Forget();
  return *(by_id_[id] = Box<Handle>(std::move(handle)));
}

Handle* Handles::Find(HandleId id) {
  if (!id) return nullptr;  // as every call by path asks
  if (Handle* const latest = latest_.Get(id)) return latest;
  const auto at = by_id_.find(id);
  if (at == by_id_.end()) return nullptr;
  latest_.Note(id, &*at->second);
  return &*at->second;
}

const Handle* Handles::Find(HandleId id) const {
  if (!id) return nullptr;
  if (const Handle* const latest = latest_.Get(id)) return latest;
  const auto at = by_id_.find(id);
  return at == by_id_.end() ? nullptr : &*at->second;
}

void Handles::Erase(HandleId id) {
  const Handle* const handle = Find(id);
  if (handle == nullptr) return;
  by_instance_.Erase(handle->instance.value(), id.value());
  by_hold_id_.Erase(handle->hold_id, id.value());
  reopened_.Erase(AtMaster(id).value(), id.value());
  doubted_.erase(id);
  latest_.Forget();
  by_id_.erase(id);
}

void Handles::Clear() {
  latest_.Forget();
  by_id_.clear();
  by_instance_ = by_hold_id_ = reopened_ = IdIndex();
  doubted_.clear();
}

void Handles::End() {
  Clear();
  over_ = last_;
}

bool Handles::IsOver(HandleId id) const { return AtMaster(id) && AtMaster(id).value() <= over_; }

v1::Code Handles::Judge(HandleId id) const {
  if (IsOver(id)) return v1::SESSION_EXPIRED;
  const Handle* const handle = Find(id);
  if (handle == nullptr || !handle->open) return v1::BAD_HANDLE;
  return handle->poisoned ? v1::POISONED : v1::OK;
}

HandleId Handles::NameOf(HandleId at_master) const {
  return by_id_.contains(at_master) ? at_master : HandleId(reopened_.FindIf(at_master.value(), [](uint64_t) { return true; }));
}

std::vector<HandleId> Handles::OfNode(Position instance) const { return HandlesIn(by_instance_, instance.value()); }
std::vector<HandleId> Handles::OfHold(uint64_t hold_id) const { return HandlesIn(by_hold_id_, hold_id); }

void Handles::RevokeAll(Position instance) {
  Upset();
  for (const HandleId id : OfNode(instance)) Find(id)->revoked = true;
}

std::vector<HandleId> Handles::PassIssued(std::vector<HandleId> among, uint64_t from, uint64_t to) {
  std::erase_if(among, [&](HandleId id) { return Find(id) == nullptr || Find(id)->issued != from; });
  for (const HandleId id : among) Find(id)->issued = to;
  return among;
}

}  // namespace bramah::client
