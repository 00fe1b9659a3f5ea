#include "sim/check/data/ephemeral_checker.h"

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {

void EphemeralChecker::Inherit(const cell::Cell& cell) {
  for (const cell::NodeView& node : cell.ViewOfEphemerals({}).nodes) nodes_[node.instance] = {node.path, node.owner};
}

void EphemeralChecker::BeforeEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  for (const CoreEvent& change : entry.changes) {
    if (!change.effect || !Is(change.command, Fact::kRemovesNode)) continue;
    const auto access = cell.AccessOf(change.session, change.handle);
    nodes_.erase(access.has_value() ? access->handle.instance : change.instance);
  }
}

void EphemeralChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  const CoreEvent& event = entry.event;
  if (!event.effect) return;
  Made(entry, entry.command, cell);
  for (const v1::Command& part : entry.command.parts()) Made(entry, part, cell);
  for (const v1::Command& part : entry.command.otherwise()) Made(entry, part, cell);
  for (auto& [instance, lifetime] : nodes_) {
    if (Is(event.command, Fact::kEndsHandle)) lifetime.handles.erase({event.session, event.handle});
    std::erase_if(lifetime.handles, [&cell](const auto& handle) { return !cell.HasSession(handle.first); });
  }
  std::erase_if(nodes_, [&](const auto& node) { return !Check(entry, node.first, node.second, cell); });
}

void EphemeralChecker::Made(const AppliedEntry& entry, const v1::Command& command, const cell::Cell& cell) {
  const bool opens = command.kind() == v1::OPEN && (command.open_flags() & v1::OPEN_OBSERVE) == 0;
  const bool owns = (command.open_flags() & v1::OPEN_SESSION_OWNED) != 0;
  const lock::Node* const node = (opens || owns) && IsCellPath(command.path()) ? cell.tree().Resolve(command.path()) : nullptr;
  if (node == nullptr) return;
  // What an Open has made has to be what it asked for.
  const bool made = opens && node->instance == cell.last();
  const SessionId owner = made && owns ? entry.event.session : node->owner();
  const bool ephemeral = made && (command.open_flags() & v1::OPEN_EPHEMERAL) != 0;
  if (owner || ephemeral) nodes_.insert({node->instance, {command.path(), owner}});
  const auto known = nodes_.find(node->instance);
  if (opens && known != nodes_.end()) known->second.handles.emplace(entry.event.session, entry.event.handle);
}

bool EphemeralChecker::Check(const AppliedEntry& entry, Position instance, const Lifetime& lifetime,
                             const cell::Cell& cell) const {
  const lock::Node* const node = cell.tree().Find(instance);
  const bool has_children = node != nullptr && !node->children().empty();
  const bool needed = lifetime.owner ? cell.HasSession(lifetime.owner) : !lifetime.handles.empty() || has_children;
  reporter_->Judged("ephemeral.lifetime");
  if (needed != (node != nullptr)) {
    reporter_->Report("ephemeral.lifetime", entry.at,
                      absl::StrCat("with entry ", entry.event.index.value(), ", ", lifetime.path,
                                   needed ? " vanishes before " : " outlives ",
                                   lifetime.owner ? "the session that owns it" : "its last handle"));
  }
  return node != nullptr;
}

}  // namespace bramah::sim
