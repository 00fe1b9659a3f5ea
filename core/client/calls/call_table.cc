#include "core/client/calls/call_table.h"

#include <algorithm>
#include <utility>

#include "core/api/relayed.h"

namespace bramah::client {
namespace {

// The memory of a call with more contents is not kept for the next one.
constexpr size_t kSpareBytesMax = 1 << 10;

}  // namespace

std::vector<HandleId> HandlesOfParts(const v1::Command& command) {
  std::vector<HandleId> handles;
  if (command.kind() != v1::BATCH) return handles;
  for (const auto* parts : {&command.guards(), &command.parts(), &command.otherwise()}) {
    for (const v1::Command& part : *parts) {
      if (part.handle() != 0) handles.emplace_back(part.handle());
    }
  }
  std::sort(handles.begin(), handles.end());
  handles.erase(std::unique(handles.begin(), handles.end()), handles.end());
  return handles;
}

CallTable::Map::iterator CallTable::Renumber(Map::iterator at, uint64_t id) {
  Unindex(at->first, at->second);
  Index(id, at->second);
  auto node = calls_.extract(at);
  node.key() = id;
  return calls_.insert(calls_.end(), std::move(node));
}

void CallTable::Erase(Map::iterator at) {
  Unindex(at->first, at->second);
  const v1::Command& command = at->second.command;
  const bool small =
      command.kind() != v1::BATCH && command.contents().size() <= kSpareBytesMax && !at->second.listing.has_value();
  small ? spare_.Erase(calls_, at) : calls_.erase(at);
}

void CallTable::SetStage(Pending& pending, Stage stage, bool confirmed) {
  Count(pending, -1);
  pending.stage = stage;
  pending.confirmed = confirmed;
  Count(pending, 1);
}

void CallTable::SetInstance(Map::iterator at, Position instance) {
  by_instance_.Erase(std::exchange(at->second.instance, instance).value(), at->first);
  by_instance_.Insert(instance.value(), at->first);
}

void CallTable::SetLook(Pending& pending) {
  if (!std::exchange(pending.look, true)) ++looks_;
}

void CallTable::Index(uint64_t id, const Pending& pending) {
  if (!PassesProxy(pending.command.kind())) ++unrelayed_;
  if (pending.look) ++looks_;
  Count(pending, 1);
  by_instance_.Insert(pending.instance.value(), id);
  by_handle_.Insert(pending.command.handle(), id);
  for (const HandleId handle : HandlesOfParts(pending.command)) by_handle_.Insert(handle.value(), id);
}

void CallTable::Unindex(uint64_t id, const Pending& pending) {
  if (!PassesProxy(pending.command.kind())) --unrelayed_;
  if (pending.look) --looks_;
  Count(pending, -1);
  by_instance_.Erase(pending.instance.value(), id);
  by_handle_.Erase(pending.command.handle(), id);
  for (const HandleId handle : HandlesOfParts(pending.command)) by_handle_.Erase(handle.value(), id);
}

void CallTable::Count(const Pending& pending, int sign) {
  in_stage_[static_cast<size_t>(pending.stage)] += sign;
  if (pending.unanswered()) unanswered_ += sign;
}

}  // namespace bramah::client
