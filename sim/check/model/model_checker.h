// ModelChecker compares the cell with NaiveModel, a second and simpler implementation of its commands, after each entry [INV-58].
//
// state.model: the response, the stored result, the events, the grants, the locks and the lock-delays are those of the model, and
//   so are the reads of what the entry names. A cell that is loaded from a snapshot behaves in the same way.
//   Broken by: a directory has as many children as its limit allows, and an Open creates another one.
//
// The model begins at a NEW_EPOCH at which the cell has no session. The checker counts these entries as not judged:
//   - All entries while the model does not follow the cell: before it begins, after a fork or a restore has replaced the state,
//     and after a difference.
//   - An entry that the cell answers with RECHECK. The model takes the cell's word that the entry is not executed.
// Of ZOOKEEPER and CLOSE_SESSION entries, which change nothing that is modelled, only the digest of the state is compared.
#ifndef BRAMAH_SIM_CHECK_MODEL_MODEL_CHECKER_H_
#define BRAMAH_SIM_CHECK_MODEL_MODEL_CHECKER_H_

#include <memory>

#include "core/cell/cell.h"
#include "sim/check/applied_entry.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ModelChecker {
 public:
  // `limits` are those of the replicas. Both arguments must outlive the checker.
  ModelChecker(const cell::Limits* limits, Reporter* reporter);
  ~ModelChecker();

  // Stops comparing if `cell`, the state before the next entry, is not the one that the model has followed.
  void BeforeEntry(const cell::Cell& cell);
  // Applies the entry to the model, and compares the results. `cell` is the state after the entry.
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);

 private:
  class Comparison;

  const cell::Limits* limits_;
  Reporter* reporter_;
  std::unique_ptr<Comparison> comparison_;  // Null while the model does not follow the cell.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_MODEL_MODEL_CHECKER_H_
