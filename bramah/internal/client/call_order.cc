#include "bramah/internal/client/call_order.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace bramah {

void CallOrder::FindBlockers(const std::string& path, std::vector<Turn>& blockers) const {
  const auto add = [&](std::string_view name) {
    if (const auto found = latest_.find(name); found != latest_.end()) blockers.push_back(found->second);
  };
  const std::string below = path == "/" ? path : path + "/";
  for (size_t slash = 0; slash != std::string::npos; slash = below.find('/', slash + 1)) {
    add(std::string_view(below).substr(0, slash == 0 ? 1 : slash));
  }
  for (auto at = latest_.upper_bound(below); at != latest_.end() && at->first.starts_with(below); ++at) {
    blockers.push_back(at->second);
  }
}

CallOrder::Turn CallOrder::Enter(std::vector<std::string> paths, Access access) {
  const std::lock_guard lock(mutex_);
  std::vector<Turn> blockers;
  for (const std::string& path : paths) FindBlockers(path, blockers);
  std::erase_if(blockers, [&](const Turn& other) {
    if (other->access != Access::kRemove || !IsDue(other) || access != Access::kChange) return false;
    return std::ranges::all_of(paths, [&other](const std::string& path) { return path.starts_with(other->paths[0] + "/"); });
  });
  if (access == Access::kRead && blockers.empty()) return nullptr;
  const bool shares = access == Access::kRead || access == Access::kAdd;
  for (const Turn& last : blockers) {
    if (!shares || last->access != access || last->paths != paths || !last->successors.empty()) continue;
    ++last->calls;
    return last;
  }
  Turn turn = std::make_shared<Place>();
  turn->paths = std::move(paths);
  turn->access = access;
  turn->blockers = blockers.size();
  for (const Turn& blocker : blockers) blocker->successors.push_back(turn);
  for (const std::string& path : turn->paths) latest_[path] = turn;
  idle_ = latest_.empty();
  return turn;
}

bool CallOrder::Defer(const Turn& turn, const Start& start) {
  const std::lock_guard lock(mutex_);
  if (IsDue(turn)) return false;
  turn->deferred.push_back(start);
  return true;
}

std::vector<CallOrder::Start> CallOrder::Leave(const Turn& turn) {
  if (turn == nullptr) return {};
  const std::lock_guard lock(mutex_);
  if (--turn->calls > 0) return {};
  for (const std::string& path : turn->paths) {
    if (const auto found = latest_.find(path); found != latest_.end() && found->second == turn) latest_.erase(found);
  }
  idle_ = latest_.empty();
  std::vector<Start> due;
  for (const Turn& next : std::exchange(turn->successors, {})) {
    if (--next->blockers > 0) continue;
    for (Start& start : std::exchange(next->deferred, {})) due.push_back(std::move(start));
  }
  return due;
}

}  // namespace bramah
