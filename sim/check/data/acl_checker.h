// acl.enforced: no handle has a right that the ACLs did not give to its principal when it was opened, and who deletes a node or
// sets its ACLs still has the right when he does [Chubby §2.3, D-49].
//
// The checker has its own reading of names and files.
#ifndef BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_

#include <string_view>

#include "core/api/event.h"
#include "core/cell/cell.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class AclChecker {
 public:
  explicit AclChecker(Reporter* reporter) : reporter_(reporter) {}

  // `change`: a command or a part of a Batch. `cell`: the state before its entry, or after it.
  void BeforeChange(Time at, const CoreEvent& change, const cell::Cell& cell);
  void AfterChange(Time at, const CoreEvent& change, const cell::Cell& cell);
  void CheckAccess(Time at, const cell::AccessView& access, std::string_view checker = "acl.enforced");
  // The session is shown the node without a handle, so the read ACL has to list it now.
  void CheckRead(Time at, const cell::Cell& cell, SessionId session, Position instance,
                 std::string_view checker = "acl.enforced");

 private:
  Reporter* reporter_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_
