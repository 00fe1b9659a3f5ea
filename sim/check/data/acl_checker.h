// acl.enforced: no handle has a right that the ACLs did not give to its principal when it was opened, and who deletes a node or
// sets its ACLs still has the right when he does [Chubby §2.3, D-49].
//
// The checker has its own reading of names and files. It looks at a handle right after the step that applied the Open. A step
// that went on to change ACLs, or what they stand in, is left out: the state when the Open was applied is gone. By which ACLs a
// change was judged is seen at a replica that has applied everything before it and not yet the change.
#ifndef BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_

#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/event.h"
#include "core/cell/cell.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class AclChecker {
 public:
  explicit AclChecker(Reporter* reporter) : reporter_(reporter) {}

  // At the first application of an index; only collects.
  void Applied(const CoreEvent& applied);
  // After the step that applied.
  void AfterStep(Time at, const cell::Cell& cell);
  void CheckAccess(Time at, const cell::AccessView& access, std::string_view checker = "acl.enforced");
  // The session is shown the node without a handle, so the read ACL has to list it now.
  void CheckRead(Time at, const cell::Cell& cell, SessionId session, Position instance,
                 std::string_view checker = "acl.enforced");
  // After a step of any replica: `cell` is its state after entry `applied`.
  void LookBefore(Time at, LogIndex applied, const cell::Cell& cell);

 private:
  // By somebody who needs a right that may have been taken away since the handle was opened.
  struct Change {
    v1::CommandKind kind;
    SessionId session;
    HandleId handle;
    Position instance;  // instead of the handle, if the command named a path
  };

  Reporter* reporter_;
  std::map<LogIndex, Change> changes_;  // the latest
  std::vector<std::pair<SessionId, HandleId>> opened_;  // in this step, and no ACL has changed since
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_
