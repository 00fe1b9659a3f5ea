// The commands of operators [INV-23 to INV-25].
//
//   operator.rights    what needs an operator succeeds only for one, and is denied only to others
//   operator.done      a change of members that is reported as done is committed; a named successor has led; no later master
//                      extends the lease of a session whose end was reported; no command waits for a dropped change
//   operator.features  no replica's log or state enables a feature that its release lacks
#ifndef BRAMAH_SIM_CHECK_OPERATOR_ORDER_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_ORDER_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/api/effects.h"
#include "core/replica/view.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class OrderChecker {
 public:
  // `operators`: the principals that are; empty: all.
  OrderChecker(std::set<std::string> operators, Reporter* reporter) : operators_(std::move(operators)), reporter_(reporter) {}

  // `features`: bits of v1::Feature that the replica's release knows.
  void AfterStep(Time at, ReplicaId replica, uint64_t features, const replica::ServerView& view, const Effects& effects);
  // A command that `principal` began at `began` has ended with `code`. Of kind NONE: a backup. `owner`: the principal of the
  // session that an EVICT_SESSION names.
  void Ended(Time at, const std::string& principal, const v1::Command& order, Time began, v1::Code code,
             const std::string& owner);
  // A command has ended after so many polls in a row of a cell in which no change was under way.
  void Waited(Time at, const v1::Command& order, uint32_t idle_polls);
  // A response to `principal` lists sessions.
  void Listed(Time at, const std::string& principal, const v1::Outcome& outcome);

  // The latest configuration that any replica has seen committed.
  const v1::Configuration& committed() const { return committed_; }

 private:
  bool IsOperator(const std::string& principal) const { return operators_.empty() || operators_.contains(principal); }
  void CheckStored(Time at, ReplicaId replica, uint64_t features, const replica::ServerView& view);
  void NoteCommitted(const replica::ServerView& view);
  void Note(const v1::Configuration& configuration);
  bool IsCommitted(const v1::MemberChange& change) const;

  std::set<std::string> operators_;
  Reporter* reporter_;
  LogIndex scanned_;  // configurations up to here are noted
  v1::Configuration committed_;
  std::set<uint32_t> voted_;                            // members that were voters in one of them
  std::set<std::pair<uint32_t, std::string>> located_;  // members with their endpoints, likewise
  std::map<uint32_t, Time> led_at_;                     // when each replica was last seen to lead
  Term mastered_in_;                                    // the latest term in which a master answered an operator
  std::map<SessionId, Term> evicted_;                   // with mastered_in_ at that time
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_ORDER_CHECKER_H_
