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
  uint64_t generation = 0;  // of the contents, counted from 1 at the creation
  uint64_t creation = 0;    // the id of the change that has created it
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
  uint64_t id = 0;  // differs from that of every other change
};

// The cell chooses the generation at which a file starts, so that has to be learnt from a result.
class ModelGenerations {
 public:
  // Returns whether `actual`, which a change has returned, is possible for `node`. The first one decides the later ones.
  bool Learn(const ModelNode& node, uint64_t actual);
  // Returns whether a read may show `actual` for `node`.
  bool Allows(const ModelNode& node, uint64_t actual) const;
  // Returns the cell's number for a generation of the model, if that is known.
  std::optional<uint64_t> Actual(const ModelNode& node, uint64_t generation) const;

 private:
  std::map<uint64_t, uint64_t> offsets_;  // by ModelNode::creation
};

// Returns whether `path` is that of a directory: its name ends with 'd'.
inline bool NamesDirectory(const std::string& path) { return path.ends_with('d'); }

// Returns the node at `path`, or a node of zeros if there is none.
ModelNode NodeOrZeros(const ModelTree& tree, const std::string& path);

// Returns the names of the children of `directory`, in order.
std::vector<std::string> ChildrenOf(const ModelTree& tree, const std::string& directory);

// Returns the tree after `parts` were applied as one batch, or std::nullopt if the cell has to refuse them.
std::optional<ModelTree> TreeAfter(const ModelTree& tree, const std::vector<ModelChange>& parts);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_PIPELINE_MODEL_H_
