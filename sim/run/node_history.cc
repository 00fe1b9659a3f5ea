#include "sim/run/node_history.h"

#include <utility>

#include "sim/base/incarnation.h"

namespace bramah::sim {

std::vector<std::string> NodeHistory::Observe(const cell::Cell& cell, const std::string& author) {
  ++moment_;
  const uint32_t former = std::exchange(incarnation_, IncarnationOf(cell.last()));
  std::vector<std::string> changed;
  const auto add = [&](const std::string& path, NodeState state) {
    std::vector<NodeState>& states = states_.try_emplace(path, never_).first->second;
    states.back().to = state.from = moment_;
    state.author = author;
    state.restored = former != incarnation_;
    states.push_back(std::move(state));
    changed.push_back(path);
  };
  v1::Command question;
  question.set_kind(v1::GET_CONTENTS);
  v1::Outcome read;
  for (const cell::NodeView& node : cell.View().nodes) {
    seen_at_[node.path] = moment_;
    read.clear_contents();
    if (!node.directory) cell.ReadNode(node.instance, question, read);
    const NodeState& last = Now(node.path);
    const bool same = last.instance == node.instance.value() && last.generation == node.content_generation &&
                      last.read_acl == node.acl_read && last.has_children == (node.children > 0) &&
                      last.contents == read.contents();
    if (same) continue;
    add(node.path,
        {node.instance.value(), node.directory, node.children > 0, node.content_generation, read.contents(), node.acl_read});
  }
  std::erase_if(seen_at_, [&](const auto& seen) {
    if (seen.second != moment_) add(seen.first, {});
    return seen.second != moment_;
  });
  return changed;
}

const std::vector<NodeState>& NodeHistory::Of(const std::string& path) const {
  const auto found = states_.find(path);
  return found == states_.end() ? never_ : found->second;
}

std::vector<std::string> NodeHistory::Below(const std::string& directory) const {
  const std::string prefix = directory + "/";
  std::vector<std::string> paths;
  for (auto at = states_.lower_bound(prefix); at != states_.end() && at->first.starts_with(prefix); ++at)
    paths.push_back(at->first);
  return paths;
}

}  // namespace bramah::sim
