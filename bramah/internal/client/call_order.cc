#include "bramah/internal/client/call_order.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace bramah {

CallOrder::Node* CallOrder::FindOrAdd(std::string_view path) {
  Node* node = &root_;
  while (path.size() > 1) {
    path.remove_prefix(1);
    const std::string_view name = path.substr(0, path.find('/'));
    path.remove_prefix(name.size());
    const auto child = node->children.find(name);
    node = child == node->children.end() ? AddChild(node, name) : child->second.get();
  }
  return node;
}

CallOrder::Node* CallOrder::AddChild(Node* parent, std::string_view name) {
  if (spare_.empty()) {
    std::unique_ptr<Node> node(new Node{parent, std::string(name), nullptr, {}});
    const std::string_view key = node->name;
    return parent->children.emplace(key, std::move(node)).first->second.get();
  }
  Children::node_type& entry = spare_.back();
  Node* const node = entry.mapped().get();
  node->parent = parent;
  entry.key() = node->name = name;
  parent->children.insert(std::move(entry));
  spare_.pop_back();
  return node;
}

void CallOrder::Prune(Node* node) {
  constexpr size_t kSpareMax = 16;
  while (node->parent != nullptr && node->latest == nullptr && node->children.empty()) {
    Node* const parent = node->parent;
    Children::node_type entry = parent->children.extract(node->name);
    if (spare_.size() < kSpareMax) spare_.push_back(std::move(entry));
    node = parent;
  }
}

bool CallOrder::IsBelow(const Node* node, const Node* ancestor) {
  return node->parent != nullptr && (node->parent == ancestor || IsBelow(node->parent, ancestor));
}

void CallOrder::CollectSubtree(const Node& node, std::vector<Turn>& turns) {
  if (node.latest != nullptr) turns.push_back(node.latest);
  for (const auto& [name, child] : node.children) CollectSubtree(*child, turns);
}

CallOrder::Turn CallOrder::Enter(Paths paths, Access access) {
  const std::lock_guard lock(mutex_);
  Nodes nodes;
  std::vector<Turn> blockers;
  for (const std::string_view path : paths) {
    Node* const node = FindOrAdd(path);
    if (std::ranges::find(nodes, node) != nodes.end()) continue;
    nodes.push_back(node);
    CollectSubtree(*node, blockers);
    for (const Node* above = node->parent; above != nullptr; above = above->parent) {
      if (above->latest != nullptr) blockers.push_back(above->latest);
    }
  }
  std::erase_if(blockers, [&](const Turn& other) {
    if (other->access != Access::kRemove || !IsDue(other) || access != Access::kChange) return false;
    return std::ranges::all_of(nodes, [&other](const Node* node) { return IsBelow(node, other->nodes[0]); });
  });
  if (access == Access::kRead && blockers.empty()) {
    Prune(nodes[0]);
    return nullptr;
  }
  const bool shares = access == Access::kRead || access == Access::kAdd;
  for (const Turn& last : blockers) {
    if (!shares || last->access != access || last->nodes != nodes || !last->successors.empty()) continue;
    ++last->calls;
    return last;
  }
  Turn turn = std::make_shared<Place>();
  turn->nodes = std::move(nodes);
  turn->access = access;
  turn->blockers = blockers.size();
  for (const Turn& blocker : blockers) blocker->successors.push_back(turn);
  for (Node* const node : turn->nodes) node->latest = turn;
  idle_ = root_.latest == nullptr && root_.children.empty();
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
  --turn->calls;
  if (turn->calls > 0) return {};
  for (Node* const node : turn->nodes) {
    if (node->latest != turn) continue;
    node->latest = nullptr;
    Prune(node);
  }
  idle_ = root_.latest == nullptr && root_.children.empty();
  std::vector<Start> due;
  for (const Turn& next : std::exchange(turn->successors, {})) {
    --next->blockers;
    if (next->blockers > 0) continue;
    for (Start& start : std::exchange(next->deferred, {})) due.push_back(std::move(start));
  }
  return due;
}

}  // namespace bramah
