// acl.enforced: no call, event or grant needs a right that the ACLs do not give to its principal at that moment, and nobody goes
// on waiting for a lock without the right to it [Chubby §2.3, D-49]. Before a cell has FEATURE_RIGHTS, a handle keeps the rights
// that it was opened with, except those to delete and to set ACLs.
//
// The checker has its own reading of names and files.
#ifndef BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_

#include <string_view>

#include "core/api/event.h"
#include "core/cell/cell.h"
#include "sim/check/applied_entry.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class AclChecker {
 public:
  explicit AclChecker(Reporter* reporter) : reporter_(reporter) {}

  // `change`: a command or a part of a Batch. `cell`: the state before its entry, or after it.
  void BeforeChange(Time at, const CoreEvent& change, const cell::Cell& cell);
  void AfterChange(Time at, const CoreEvent& change, const cell::Cell& cell);
  // Checks the events of the entry, and if it may have changed rights, the waits.
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);
  static bool CoversHandles(const cell::Cell& cell) { return (cell.features() & v1::FEATURE_RIGHTS) != 0; }
  // These return whether the session's handles on the node have lost a right.
  static bool HasLostWrite(const cell::Cell& cell, SessionId session, Position instance);
  static bool HasLostRead(const cell::Cell& cell, SessionId session, Position instance);
  // Returns whether the node's ACL for `right` lists the session's principal, or that is the superuser.
  static bool HasRight(const cell::Cell& cell, SessionId session, Position instance,
                       cell::AccessView::List cell::AccessView::* right);
  void CheckAccess(Time at, const cell::AccessView& access, std::string_view checker = "acl.enforced");
  // The session is shown the node, so the read ACL has to list it now.
  void CheckRead(Time at, const cell::Cell& cell, SessionId session, Position instance,
                 std::string_view checker = "acl.enforced");

 private:
  Reporter* reporter_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_ACL_CHECKER_H_
