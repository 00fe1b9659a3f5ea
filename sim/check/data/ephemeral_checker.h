// ephemeral.lifetime: unless it is deleted, an ephemeral node exists exactly as long as a handle refers to it or it has
// children, and an owned node as long as its session [INV-9]. The checker keeps its own account of handles and owners.
#ifndef BRAMAH_SIM_CHECK_DATA_EPHEMERAL_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_EPHEMERAL_CHECKER_H_

#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/cell/cell.h"
#include "sim/check/applied_entry.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class EphemeralChecker {
 public:
  explicit EphemeralChecker(Reporter* reporter) : reporter_(reporter) {}

  // The first state of a restored cell, which has no sessions.
  void Inherit(const cell::Cell& cell);
  void BeforeEntry(const AppliedEntry& entry, const cell::Cell& cell);
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);

 private:
  struct Lifetime {
    std::string path;
    SessionId owner = {};                                   // none: it is ephemeral
    std::set<std::pair<SessionId, HandleId>> handles = {};  // without those that only observe
  };

  void Made(const AppliedEntry& entry, const v1::Command& command, const cell::Cell& cell);
  // Returns whether the node still exists.
  bool Check(const AppliedEntry& entry, Position instance, const Lifetime& lifetime, const cell::Cell& cell) const;

  Reporter* reporter_;
  std::map<Position, Lifetime> nodes_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_EPHEMERAL_CHECKER_H_
