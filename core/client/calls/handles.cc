#include "core/client/calls/handles.h"

#include <algorithm>
#include <utility>

#include "core/client/calls/handle_ids.h"

namespace bramah::client {

Handles::Map::iterator Handles::Add() { return by_id_.try_emplace(HandleId(++last_), Handle()).first; }

Handle& Handles::Reopen(HandleId id, Handle handle) {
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
  latest_.Forget();
  by_id_.erase(id);
}

void Handles::Clear() {
  latest_.Forget();
  by_id_.clear();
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

// Rarely asked for, and rarer still of one that was used before.
HandleId Handles::NameOf(HandleId at_master) const {
  if (by_id_.contains(at_master)) return at_master;
  const auto found = std::find_if(by_id_.begin(), by_id_.end(),
                                  [at_master](const auto& entry) { return AtMaster(entry.first) == at_master; });
  return found == by_id_.end() ? HandleId() : found->first;
}

void Handles::RevokeAll(Position instance) {
  for (auto& [id, handle] : by_id_) handle->revoked = handle->revoked || (instance && handle->instance == instance);
}

std::vector<HandleId> Handles::PassIssued(uint64_t from, uint64_t to) {
  std::vector<HandleId> passed;
  for (auto& [id, handle] : by_id_) {
    if (handle->issued != from) continue;
    handle->issued = to;
    passed.push_back(id);
  }
  return passed;
}

void Handles::NoteDoubts() {
  any_doubted_ = std::any_of(by_id_.begin(), by_id_.end(), [](const auto& entry) { return entry.second->doubted; });
}

}  // namespace bramah::client
