#include "lab/programs/pipeline_model.h"

#include "core/api/path.h"

namespace bramah::programs {
namespace {

bool IsPossibleAlone(const ModelTree& tree, const ModelChange& change) {
  const bool exists = tree.contains(change.path);
  const ModelNode node = NodeOrZeros(tree, change.path);
  const int64_t sum = node.value + change.value;
  if (sum < change.bounds.least || sum > change.bounds.most) return false;
  if (change.generation.has_value()) return exists && node.generation == *change.generation;
  if (change.kind == ModelChange::kRemove) return exists && ChildrenOf(tree, change.path).empty();
  if (change.kind == ModelChange::kCreate && exists) return false;
  return tree.contains(std::string(ParentPath(change.path)));
}

// No two parts of a batch may change one node, or remove a directory and change a node in it [D-61].
bool PartsConflict(const ModelChange& part, const ModelChange& other) {
  const bool removes_parent = part.kind == ModelChange::kRemove && ParentPath(other.path) == part.path;
  return other.path == part.path || removes_parent;
}

// Each part is judged by the state before the batch.
bool IsPossibleAsBatch(const ModelTree& tree, const std::vector<ModelChange>& parts) {
  for (const ModelChange& part : parts) {
    if (!IsPossibleAlone(tree, part)) return false;
    for (const ModelChange& other : parts) {
      if (&other != &part && PartsConflict(part, other)) return false;
    }
  }
  return true;
}

}  // namespace

ModelNode NodeOrZeros(const ModelTree& tree, const std::string& path) {
  const auto found = tree.find(path);
  return found == tree.end() ? ModelNode() : found->second;
}

bool ModelGenerations::Learn(const ModelNode& node, uint64_t actual) {
  if (!Allows(node, actual)) return false;
  offsets_[node.creation] = actual - node.generation;
  return true;
}

bool ModelGenerations::Allows(const ModelNode& node, uint64_t actual) const {
  return actual >= node.generation && Actual(node, node.generation).value_or(actual) == actual;
}

std::optional<uint64_t> ModelGenerations::Actual(const ModelNode& node, uint64_t generation) const {
  const auto offset = offsets_.find(node.creation);
  return offset == offsets_.end() ? std::nullopt : std::optional(offset->second + generation);
}

std::vector<std::string> ChildrenOf(const ModelTree& tree, const std::string& directory) {
  std::vector<std::string> names;
  for (const auto& [path, node] : tree) {
    if (ParentPath(path) == directory) names.emplace_back(BaseName(path));
  }
  return names;
}

std::optional<ModelTree> TreeAfter(const ModelTree& tree, const std::vector<ModelChange>& parts) {
  if (!IsPossibleAsBatch(tree, parts)) return std::nullopt;
  ModelTree after = tree;
  for (const ModelChange& part : parts) {
    if (part.kind == ModelChange::kRemove) {
      after.erase(part.path);
      continue;
    }
    ModelNode& node = after.try_emplace(part.path, ModelNode{.creation = part.id}).first->second;
    node.value = part.kind == ModelChange::kAdd ? node.value + part.value : part.value;
    ++node.generation;
  }
  return after;
}

}  // namespace bramah::programs
