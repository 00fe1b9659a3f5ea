// A state that becomes that of a new cell.
#include <algorithm>

#include "core/api/path.h"
#include "core/cell/cell.h"

namespace bramah::cell {
namespace {

// A holder of the old cell may act until its lease ends, which may be just before the new cell opens.
lock::Delays Postponed(const lock::Delays& delays, Time now, Duration wait) {
  const auto later = [&](Time until) {
    return std::min(std::clamp(until, now + 1, now + kLockDelayMax) + wait, kClusterTimeMax);
  };
  lock::Delays postponed;
  for (const auto& [path, pending] : delays.table()) {
    lock::Delay delay = pending;
    if (delay.exclusive != 0) delay.exclusive = later(delay.exclusive);
    for (lock::LostPermit& lost : delay.lost) lost.until = later(lost.until);
    postponed.Append(path, delay);
  }
  return postponed;
}

}  // namespace

// Each session ends as if its client were lost. That is done by what ends them in a cell that lives, in entries that nobody else has.
LogIndex Cell::BeginAnew(uint64_t origin, LogIndex index, Probes& probes, Duration wait) {
  base_ = origin - index.value();
  secrets_ = Secrets();
  name_.clear();
  reserved_ = 0;
  Applied applied;
  v1::Command command;
  command.set_kind(v1::EXPIRE_SESSION);
  for (const SessionId session : Sessions()) {
    applied.Clear();
    index = index.Next();
    command.set_session(session.value());
    Entry entry{PositionOf(index), command, nullptr, applied, probes};
    EndSession(session, /*lost=*/true, entry);
  }
  while (zookeeper_ && zookeeper_->sessions().size() > 0) {
    applied.Clear();
    index = index.Next();
    zookeeper_->End(PositionOf(index), zookeeper_->sessions().last(), applied.zookeeper);
  }
  // An entry raises the greatest generation by one at most, so no generation has ever exceeded its cell's latest position.
  features_ |= v1::FEATURE_GENERATIONS;
  generation_floor_ = origin;
  for (const auto& [instance, unchanged] : tree_.nodes()) {
    lock::Node& node = *tree_.Find(instance);
    node.content_generation = node.acl_generation = origin;
    tree_.Refresh(node);
  }
  if (wait > 0) delays_ = Postponed(delays_, time_, wait);
  last_ = PositionOf(index);
  return index;
}

}  // namespace bramah::cell
