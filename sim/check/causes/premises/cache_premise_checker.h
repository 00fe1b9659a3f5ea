// cache.premise: master and client record all that a cached answer depends on, and an entry has invalidated all that it changes.
// A missing dependency is reported even if nobody reads the stale answer [Chubby §2.7, A-02].
#ifndef BRAMAH_SIM_CHECK_CAUSES_PREMISES_CACHE_PREMISE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PREMISES_CACHE_PREMISE_CHECKER_H_

#include <map>
#include <string>
#include <utility>

#include "sim/check/applied_entry.h"
#include "sim/check/causes/node_changes.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica or client needs a new one.
class CachePremiseChecker {
 public:
  void AfterReplicaStep(const ProcessStep& step);
  // Returns whether the step has cached an answer.
  bool AfterClientStep(const ProcessStep& step);
  // `cell` is the state after the entry.
  static void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change, Reporter* reporter);

 private:
  struct Question {
    v1::CommandKind kind;
    bool with_stat;
    std::string path;
  };

  static Touches Dependencies(const Question& question, const v1::Outcome& answer);
  static void CheckPermission(const ProcessStep& step, const Question& question, ConnId to, const v1::Reply& reply);

  std::map<std::pair<uint64_t, uint64_t>, Question> questions_;  // The replica's unanswered requests, by session and id.
  uint64_t judged_ = 0;                                          // The order of the client's latest answer.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PREMISES_CACHE_PREMISE_CHECKER_H_
