// CachePremiseChecker checks cache.premise: the conditions under which no client can read a stale answer from its cache
// [Chubby §2.7, A-02]. A missing dependency is reported even if nobody reads the stale answer.
// - A master that lets an answer be cached has recorded all that the answer depends on.
// - A client that caches an answer has recorded the same, and has the master's permission for it.
// - Each entry has invalidated all that it changes.
// A dependency is a Touch of core/api/cache.h: an id with bits of v1::CacheClass. The checker has its own model of them.
//
// The shortest run that breaks the promise: a client caches the metadata of /f, but does not record that it depends on the lock.
//
// A master's reply is not judged if the master has resigned in the same step, or if it has already replied to a copy of the
// request. A missing record is not judged if a write or a full cache may have removed it later in the same step. Entries of the
// kind NEW_EPOCH are skipped without being counted.
#ifndef BRAMAH_SIM_CHECK_CAUSES_PREMISES_CACHE_PREMISE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PREMISES_CACHE_PREMISE_CHECKER_H_

#include <compare>
#include <cstdint>
#include <map>
#include <string>

#include "sim/check/applied_entry.h"
#include "sim/check/causes/node_changes.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica or client needs a new checker.
class CachePremiseChecker {
 public:
  // Checks each reply of the step that a client or a proxy may cache.
  void AfterReplicaStep(const ProcessStep& step);
  // Checks each answer that the client has cached on receiving a reply. Returns whether there was one.
  bool AfterClientStep(const ProcessStep& step);
  // Checks that the entry has invalidated all that it changed of one node. `cell` is the state after the entry.
  static void AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change, Reporter* reporter);

 private:
  // The fields of a command that decide what its answer depends on.
  struct Question {
    v1::CommandKind kind;
    bool with_stat;
    std::string path;
  };

  struct RequestId {
    uint64_t session;
    uint64_t id;
    friend auto operator<=>(const RequestId&, const RequestId&) = default;
  };

  // Returns what the answer itself shows that it depends on. The first element is the node, or the absence of the name.
  static Touches Dependencies(const Question& question, const v1::Outcome& answer);
  // Adds the ACL files that decide whether the question is permitted. Only the master can look them up.
  static void AddAclFiles(const lock::Tree& tree, const Question& question, const v1::Outcome& answer, Touches& needed);
  // Returns what an entry that made `change` has to invalidate. `node` is null if the entry has removed the node.
  static Touch InvalidationFor(const NodeChange& change, const lock::Node* node);
  // Checks that the master has recorded the dependencies of a cacheable `reply`, which it sends on the connection `to`.
  static void CheckCacheableReply(const ProcessStep& step, const Question& question, ConnId to, const v1::Reply& reply);

  std::map<RequestId, Question> questions_;  // The requests that the replica has received and not replied to.
  uint64_t judged_order_ = 0;                // The Cache::Answer::order of the client's latest answer that has been judged.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PREMISES_CACHE_PREMISE_CHECKER_H_
