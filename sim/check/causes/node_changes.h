// NodeChanges finds what an entry has done to the nodes by comparing the trees before and after the entry. It does not look at
// the command, so it also finds changes that the command should not have made. The checkers of invalidations and events use it.
#ifndef BRAMAH_SIM_CHECK_CAUSES_NODE_CHANGES_H_
#define BRAMAH_SIM_CHECK_CAUSES_NODE_CHANGES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "core/cell/cell.h"

namespace bramah::sim {

// What a read can show of a node and an entry can change. All fields are zero for a node that does not exist.
struct NodeFacts {
  uint64_t contents = 0;  // The generation of the contents.
  uint64_t acl = 0;       // The generation of the ACL.
  Position children;      // The entry that last created, removed or wrote a child.
  Position lock;          // The generation of the lock.
  size_t holders = 0;     // The number of handles that hold the lock.
  size_t waiters = 0;     // The number of handles that wait for the lock.
  friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};

// A node that was created, changed or removed.
struct NodeChange {
  Position instance;  // The instance number of the node.
  NodeFacts before;
  NodeFacts after;
};

class NodeChanges {
 public:
  // Returns how `tree` differs from the tree of the previous call, and remembers it. Removed nodes come last.
  std::vector<NodeChange> Follow(const lock::Tree& tree) {
    std::vector<NodeChange> changes;
    if (tree.digest() == digest_) return changes;
    digest_ = tree.digest();
    AddCreatedAndChanged(tree, changes);
    AddRemoved(tree, changes);
    return changes;
  }

 private:
  static NodeFacts FactsOf(const lock::Node& node) {
    return {.contents = node.content_generation,
            .acl = node.acl_generation,
            .children = node.children_changed(),
            .lock = node.lock.generation(),
            .holders = node.lock.holders().size(),
            .waiters = node.lock.waiters().size()};
  }

  void AddCreatedAndChanged(const lock::Tree& tree, std::vector<NodeChange>& changes) {
    for (const auto& [instance, node] : tree.nodes()) {
      const NodeFacts now = FactsOf(*node);
      NodeFacts& known = nodes_[instance];
      if (known == now) continue;
      changes.push_back({instance, known, now});
      known = now;
    }
  }

  // REQUIRES: `nodes_` has every node of `tree`. Each surplus element is then a removed node.
  void AddRemoved(const lock::Tree& tree, std::vector<NodeChange>& changes) {
    auto known = nodes_.begin();
    while (nodes_.size() > tree.nodes().size()) {
      if (tree.Find(known->first) != nullptr) {
        ++known;
        continue;
      }
      changes.push_back({known->first, known->second, NodeFacts()});
      known = nodes_.erase(known);
    }
  }

  uint64_t digest_ = 0;                  // The digest of the previous tree.
  std::map<Position, NodeFacts> nodes_;  // The nodes of the previous tree, by instance number.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_NODE_CHANGES_H_
