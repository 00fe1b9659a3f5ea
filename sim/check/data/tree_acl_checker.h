// acl.tree: when a walk of SET_TREE_ACL ends, every node of its tree has the given names, including the nodes that were created
// meanwhile [D-133]. No step changes a node whose ACL its principal may not change, and no refusal names a node to a principal
// who may neither read nor change its directory.
//
// The shortest run that breaks it: a walk takes /d/f before /d, and between the two steps somebody creates /d/g.
//
// A walk is not judged if it has skipped nodes, or if another command has named ACLs since its first step.
#ifndef BRAMAH_SIM_CHECK_DATA_TREE_ACL_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_TREE_ACL_CHECKER_H_

#include <string>
#include <utility>
#include <vector>

#include "core/cell/cell.h"
#include "sim/check/applied_entry.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class TreeAclChecker {
 public:
  explicit TreeAclChecker(Reporter* reporter) : reporter_(reporter) {}

  void BeforeEntry(const v1::Command& command, const cell::Cell& cell);
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);

 private:
  void CheckRights(const AppliedEntry& entry, const cell::Cell& cell);
  void CheckNames(const AppliedEntry& entry, const cell::Cell& cell);

  Reporter* reporter_;
  std::vector<std::pair<Position, lock::AclNames>> denied_;  // The nodes that the present step may not change, with their names.
  std::vector<std::string> next_steps_;                      // Each would continue a walk that is judged.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_TREE_ACL_CHECKER_H_
