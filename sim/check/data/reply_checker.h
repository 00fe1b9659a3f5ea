// What a master tells its clients without a log entry, compared with its own state at that moment.
//
//   acl.enforced          a read by path and a list of locks show only what the read ACL permits [D-84]
//   lock.listing          a list of locks names exactly the holders and waiters that there are [INV-31]
//   session.chosen_lease  no lease is longer than its client chose [INV-32, L8]
//   state.digest          a status has the digest and the counts of the state
#ifndef BRAMAH_SIM_CHECK_DATA_REPLY_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_REPLY_CHECKER_H_

#include "core/api/effects.h"
#include "core/cell/cell.h"
#include "sim/check/data/acl_checker.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ReplyChecker {
 public:
  explicit ReplyChecker(Reporter* reporter) : reporter_(reporter), acls_(reporter) {}

  // After a step of a replica: `cell` is its state after entry `applied`.
  void AfterStep(Time at, LogIndex applied, const cell::Cell& cell, const Effects& effects);
  // Only the reads that the step answers from this state, which it may have left since.
  void CheckReads(Time at, LogIndex applied, const cell::Cell& cell, const Effects& effects);

 private:
  void CheckRead(Time at, const cell::Cell& cell, const v1::Reply& reply);
  void CheckListed(Time at, const cell::Cell& cell, const v1::LockStatus& listed);
  void CheckLease(Time at, const cell::Cell& cell, SessionId session, Duration granted);

  Reporter* reporter_;
  AclChecker acls_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_REPLY_CHECKER_H_
