// A sequential model of a small tree of directories and files, which predicts the results of the calls of a pipeline
// (pipeline.h). Every file holds a number, and the name of a node says whether it is a directory.
#ifndef BRAMAH_LAB_PROGRAMS_PIPELINE_MODEL_H_
#define BRAMAH_LAB_PROGRAMS_PIPELINE_MODEL_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bramah/client.h"

namespace bramah::programs {

// The fields have a meaning only for a file.
struct ModelNode {
  int64_t value = 0;
  uint64_t generation = 0;  // of the contents; 1 after the creation
};

// The nodes that exist, by path.
using ModelTree = std::map<std::string, ModelNode>;

// A single change, or one part of a batch.
struct ModelChange {
  // Directories are only created and removed. kWrite and kAdd create a file that is missing.
  enum Kind : uint8_t { kCreate, kRemove, kWrite, kAdd };
  static constexpr uint64_t kKindsForDirectory = 2;
  static constexpr uint64_t kKindsForFile = 4;

  Kind kind = kCreate;
  std::string path;
  // The new contents, or the number to add.
  int64_t value = 0;
  // If set, the change is possible only if the file exists with this generation.
  std::optional<uint64_t> generation = std::nullopt;
  // The range in which the sum of a kAdd has to lie.
  Bounds bounds = {};
};

// Returns whether `path` is that of a directory: its name ends with 'd'.
inline bool NamesDirectory(const std::string& path) { return path.ends_with('d'); }

// Returns the node at `path`, or a node of zeros if there is none.
ModelNode NodeOrZeros(const ModelTree& tree, const std::string& path);

// Returns the text for one child in a listing: its name, its generation or 0 for a directory, and a space.
std::string ListingItem(const std::string& name, bool directory, uint64_t generation);
// Returns the ListingItem of each child of `directory`, in the order of their names.
std::string ListingOf(const ModelTree& tree, const std::string& directory);

// Returns the tree after `parts` were applied as one batch, or std::nullopt if the cell has to refuse them.
std::optional<ModelTree> TreeAfter(const ModelTree& tree, const std::vector<ModelChange>& parts);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_PIPELINE_MODEL_H_
