// Where the cell meets the store of its ZooKeeper clients: entries, and the quotas that both share.
#include <algorithm>

#include "core/cell/cell.h"

namespace bramah::cell {

void Cell::ApplyZooKeeper(Entry& entry) {
  if (!zookeeper_) zookeeper_ = Box<zk::Store>(zk::Store());
  const zk::Room room{.bytes = BytesLeft(),
                      .sessions = SessionsLeft(),
                      .children = limits_->children_max,
                      .ephemerals = limits_->handles_per_session_max};
  zookeeper_->Apply(entry.position, SessionId(entry.command.session()), entry.command.contents(), room, entry.applied.zookeeper);
}

uint64_t Cell::SessionsLeft() const {
  const uint64_t used = sessions_.size() + (zookeeper_ ? zookeeper_->sessions().size() : 0);
  return limits_->sessions_max - std::min<uint64_t>(limits_->sessions_max, used);
}

}  // namespace bramah::cell
