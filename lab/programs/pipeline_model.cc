#include "lab/programs/pipeline_model.h"

#include "absl/strings/str_cat.h"
#include "core/api/path.h"

namespace bramah::programs {
namespace {

bool IsPossibleAlone(const ModelTree& tree, const ModelChange& change) {
  const bool exists = tree.contains(change.path);
  const ModelNode node = NodeOrZeros(tree, change.path);
  const int64_t sum = node.value + change.value;
  if (sum < change.bounds.least || sum > change.bounds.most) return false;
  if (change.generation.has_value()) return exists && node.generation == *change.generation;
  if (change.kind == ModelChange::kRemove) return exists && ListingOf(tree, change.path).empty();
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

std::string ListingItem(const std::string& name, bool directory, uint64_t generation) {
  return absl::StrCat(name, directory ? 0 : generation, " ");
}

std::string ListingOf(const ModelTree& tree, const std::string& directory) {
  std::string listing;
  for (const auto& [path, node] : tree) {
    if (ParentPath(path) == directory) listing += ListingItem(std::string(BaseName(path)), NamesDirectory(path), node.generation);
  }
  return listing;
}

std::optional<ModelTree> TreeAfter(const ModelTree& tree, const std::vector<ModelChange>& parts) {
  if (!IsPossibleAsBatch(tree, parts)) return std::nullopt;
  ModelTree after = tree;
  for (const ModelChange& part : parts) {
    if (part.kind == ModelChange::kRemove) {
      after.erase(part.path);
      continue;
    }
    ModelNode& node = after[part.path];
    node.value = part.kind == ModelChange::kAdd ? node.value + part.value : part.value;
    ++node.generation;
  }
  return after;
}

}  // namespace bramah::programs
