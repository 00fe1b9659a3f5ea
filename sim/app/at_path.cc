// Changes and reads of files that the application has not opened.
#include "sim/app/actor.h"

namespace bramah::sim {

// Every fourth write and add takes the file as it is, and comes to nothing if there is none. Every other removal has `force`.
void Actor::ChangeAtPath(uint32_t id) {
  Task& task = tasks_[id];
  const v1::Operation& operation = OperationOf(task);
  task.stage = Stage::kCalling;
  const v1::Operation::Kind kind = operation.kind();
  if (kind == v1::Operation::SET_ACL) {
    v1::Command& walk = NewCall(id, v1::SET_TREE_ACL, operation.path());
    walk.set_path(operation.path());
    walk.set_tree_flags(operation.at_ns() % 4 == 0 ? v1::TREE_KEEP : v1::TREE_REPLACE);
    return NameAcls(task, walk);
  }
  const bool adds = kind == v1::Operation::ADD;
  const bool removes = kind == v1::Operation::REMOVE;
  v1::CommandKind command_kind = v1::SET_CONTENTS_AT;
  if (adds) command_kind = v1::ADD_AT;
  if (removes) command_kind = operation.at_ns() % 2 == 0 ? v1::DELETE_AT : v1::DELETE_FREE_AT;
  v1::Command& command = NewCall(id, command_kind, operation.path());
  command.set_path(operation.path());
  if (kind == v1::Operation::COMPARE_AND_SET || operation.if_seen()) CompareWithSeen(operation.path(), command);
  if (removes) return;
  if (adds) FillCount(task.operation, command);
  if (!adds) command.set_contents(Value(task.operation));
  const bool may_create = operation.has_first_path() || operation.at_ns() % 4 != 0;
  if (!command.compare() && may_create) command.set_open_flags(v1::OPEN_MAY_CREATE);
}

void Actor::ReadAtPath(uint32_t id) {
  Task& task = tasks_[id];
  const v1::Operation& operation = OperationOf(task);
  task.stage = Stage::kCalling;
  v1::CommandKind kind = v1::GET_LOCKS;
  if (operation.kind() == v1::Operation::GET) kind = v1::GET_CONTENTS_AT;
  if (operation.kind() == v1::Operation::STAT) kind = v1::GET_STAT_AT;
  if (operation.kind() == v1::Operation::LIST) kind = v1::READ_DIR_AT;
  v1::Command& command = NewCall(id, kind, operation.path());
  command.set_path(operation.path());
  command.set_with_stat(operation.with_stat());
  if (kind == v1::READ_DIR_AT) command.set_page_bytes(operation.bytes());
}

void Actor::CompareWithSeen(const std::string& path, v1::Command& command) const {
  const auto seen = seen_.find(path);
  command.set_compare(true);
  command.set_generation(seen == seen_.end() ? 1 : seen->second);
}

}  // namespace bramah::sim
