// The size of the state, and what a command adds to it [ST-19].
#include <algorithm>

#include "core/api/command_kinds.h"
#include "core/cell/cell.h"

namespace bramah::cell {

uint64_t Cell::BytesLeft() const {
  const uint64_t used = tree_.bytes() + (zookeeper_ ? zookeeper_->tree().bytes() : 0);
  return limits_->bytes_max - std::min(limits_->bytes_max, used);
}

uint64_t Cell::StoredBytes() const {
  const uint64_t nodes = tree_.bytes() + zk::kStoredNodeBytes * node_count() + tree_.acl_bytes();
  const uint64_t own = nodes + sessions_.stored_bytes() + delays_.stored_bytes();
  if (!zookeeper_) return own;
  const uint64_t records = zookeeper_->tree().nodes().size() + zookeeper_->sessions().size();
  return own + zookeeper_->tree().bytes() + zk::kStoredNodeBytes * records;
}

// The result of a session's oldest unanswered command replaces all earlier ones. A removal frees more than its result takes.
uint64_t SessionGrowthOf(const v1::Command& command) {
  const auto removes = [](const v1::Command& change) { return ActOf(change.kind()) == v1::DELETE; };
  if (removes(command) || Has(command.kind(), Trait::kGivesUp)) return 0;
  const auto kept = [&](const auto& parts) {
    return static_cast<uint64_t>(parts.size() - std::ranges::count_if(parts, removes));
  };
  const uint64_t parts = command.kind() == v1::BATCH ? std::max(kept(command.parts()), kept(command.otherwise())) : 0;
  const uint64_t results = parts + (command.seq() > command.first_outstanding() ? 1 : 0);
  return session::kStoredResultBytes * results + (command.kind() == v1::OPEN ? session::kStoredHandleBytes : 0);
}

}  // namespace bramah::cell
