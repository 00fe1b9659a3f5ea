// Several changes at once.
#include <string>

#include "core/base/keyed.h"
#include "sim/app/actor.h"

namespace bramah::sim {

// Writes up to three files that are open for it, if the first is as it was seen last, or makes two new ones; draws depend, like
// Value, on the operation alone.
void Actor::FillBatch(const Task& task, v1::Command& batch) {
  const v1::Operation& operation = OperationOf(task);
  const uint64_t draw = Scramble(static_cast<uint64_t>(operation.at_ns()));
  batch.clear_handle();
  if (operation.deletes()) return FillDeletingBatch(task, batch);
  const auto add = [&](google::protobuf::RepeatedPtrField<v1::Command>& parts, v1::CommandKind kind, HandleId handle) {
    v1::Command& part = *parts.Add();
    part.set_kind(kind);
    part.set_handle(handle.value());
    if (kind != v1::GUARD) part.set_contents(Value(task.operation) + "/" + std::to_string(parts.size()));
    return &part;
  };
  const auto seen = seen_.find(operation.path());
  if (draw % 2 == 0 && seen != seen_.end()) {
    v1::Command& guard = *add(*batch.mutable_guards(), v1::GUARD, task.handle);
    guard.set_compare(true);
    guard.set_generation(seen->second);
    if (draw % 4 == 0) add(*batch.mutable_otherwise(), v1::SET_CONTENTS, task.handle)->mutable_contents()->append("?");
  }
  if (operation.forbidden()) {
    ForbiddenPart(task, *batch.add_parts());
  } else {
    add(*batch.mutable_parts(), v1::SET_CONTENTS, task.handle);
  }
  for (const auto& [path, kept] : kept_) {
    const bool open = kept.handle && kept.writable && !kept.opening && kept.handle != task.handle;
    if (open && path[1] == operation.path()[1] && batch.parts_size() < 3) {
      add(*batch.mutable_parts(), v1::SET_CONTENTS, kept.handle);
    }
  }
  for (int i = 0; draw % 8 < 2 && i < 2; ++i) {
    add(*batch.mutable_parts(), v1::CREATE, HandleId())->set_path("/" + Value(task.operation) + "-" + std::to_string(i));
  }
}

// Replaces the node by a file with another name if that name is free; otherwise it frees the name.
void Actor::FillDeletingBatch(const Task& task, v1::Command& batch) const {
  const auto of_other_name = [&](v1::Command& part, v1::CommandKind kind) -> v1::Command& {
    part.set_kind(kind);
    part.set_path(OperationOf(task).path() + "moved");
    return part;
  };
  of_other_name(*batch.add_guards(), v1::GUARD);
  of_other_name(*batch.add_parts(), v1::CREATE).set_contents(Value(task.operation));
  v1::Command& removal = *batch.add_parts();
  removal.set_kind(v1::DELETE);
  removal.set_handle(task.handle.value());
  of_other_name(*batch.add_otherwise(), v1::DELETE_AT);
}

// What the kept handle was not opened for: none is for ACLs, and some are for reading only. So the whole Batch must come to nothing.
void Actor::ForbiddenPart(const Task& task, v1::Command& part) const {
  const auto kept = kept_.find(OperationOf(task).path());
  const bool writable = kept == kept_.end() || kept->second.writable;
  part.set_handle(task.handle.value());
  part.set_kind(writable ? v1::SET_ACL : v1::SET_CONTENTS);
  if (writable) part.set_acl_read("everyone");
  if (!writable) part.set_contents(Value(task.operation));
}

}  // namespace bramah::sim
