// Compares the cell with NaiveModel, a second implementation of its commands, after each entry.
//
//   state.model  The response, the stored result, the events, the grants, the locks and the lock-delays are those of the model,
//                and so are the reads of what the entry names. A cell that is loaded from a snapshot behaves in the same way.
#ifndef BRAMAH_SIM_CHECK_MODEL_MODEL_CHECKER_H_
#define BRAMAH_SIM_CHECK_MODEL_MODEL_CHECKER_H_

#include <memory>

#include "core/cell/cell.h"
#include "sim/check/applied_entry.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ModelChecker {
 public:
  // `limits` are those of the replicas. Both arguments outlive the checker.
  ModelChecker(const cell::Limits* limits, Reporter* reporter);
  ~ModelChecker();

  // `cell` is the state before the entry, and then the one after it. The model begins with the first epoch of an incarnation.
  void BeforeEntry(const cell::Cell& cell);
  void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell);

 private:
  class Comparison;

  const cell::Limits* limits_;
  Reporter* reporter_;
  std::unique_ptr<Comparison> comparison_;  // It is null while the model does not follow the cell.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_MODEL_MODEL_CHECKER_H_
