// NodeChanges: what an entry has done to the nodes, found by comparing the trees before and after it. It asks no command.
#ifndef BRAMAH_SIM_CHECK_CAUSES_NODE_CHANGES_H_
#define BRAMAH_SIM_CHECK_CAUSES_NODE_CHANGES_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/cell/cell.h"

namespace bramah::sim {

// All that a read can show of a node and an entry can change. All is zero if the node does not exist.
struct NodeFacts {
  uint64_t contents = 0;  // These two are generations.
  uint64_t acl = 0;
  Position children;  // The latest change of a child.
  Position lock;      // The lock's generation.
  size_t holders = 0;
  size_t waiters = 0;
  friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};

struct NodeChange {
  Position instance;
  NodeFacts before;
  NodeFacts after;
};

class NodeChanges {
 public:
  // Returns the differences from the tree of the previous call.
  std::vector<NodeChange> Follow(const lock::Tree& tree) {
    std::vector<NodeChange> changes;
    if (std::exchange(digest_, tree.digest()) == tree.digest()) return changes;
    for (const auto& [instance, node] : tree.nodes()) {
      const NodeFacts now{node->content_generation, node->acl_generation,        node->children_changed(),
                          node->lock.generation(),  node->lock.holders().size(), node->lock.waiters().size()};
      if (NodeFacts& known = nodes_[instance]; known != now) changes.push_back({instance, std::exchange(known, now), now});
    }
    for (auto known = nodes_.begin(); nodes_.size() > tree.nodes().size();) {
      const bool gone = tree.Find(known->first) == nullptr;
      if (gone) changes.push_back({known->first, known->second, {}});
      known = gone ? nodes_.erase(known) : std::next(known);
    }
    return changes;
  }

 private:
  uint64_t digest_ = 0;
  std::map<Position, NodeFacts> nodes_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_NODE_CHANGES_H_
