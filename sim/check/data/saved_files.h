// The nodes of a cell with their contents, for the checkers of restores.
#ifndef BRAMAH_SIM_CHECK_DATA_SAVED_FILES_H_
#define BRAMAH_SIM_CHECK_DATA_SAVED_FILES_H_

#include <vector>

#include "core/cell/cell.h"
#include "core/cell/view.h"

namespace bramah::sim {

struct SavedFile {
  cell::NodeView node;
  v1::Outcome read = {};  // The file's stat and contents.
};

// In the order of paths.
inline std::vector<SavedFile> SavedFilesOf(const cell::Cell& cell) {
  std::vector<SavedFile> files;
  v1::Command question;
  question.set_with_stat(true);
  for (const cell::NodeView& node : cell.View().nodes) {
    question.set_kind(node.directory && !node.both ? v1::GET_STAT : v1::GET_CONTENTS);
    cell.ReadNode(node.instance, question, files.emplace_back(SavedFile{node}).read);
  }
  return files;
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_SAVED_FILES_H_
