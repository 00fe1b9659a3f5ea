// lease.leader, the voter's half of L1. A replica neither votes nor campaigns on an unreliable clock, or within E_min of
// acknowledging or beginning a round, of a restart, or of its clock becoming reliable. Only a leadership transfer to a later term
// overrides the wait.
#ifndef BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_

#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class VotePromiseChecker {
 public:
  explicit VotePromiseChecker(const LeaseSettings& settings) : election_min_(settings.election_min) {}

  // Before the effects of the step. `term`: the replica's.
  void Begin(const LocalStep& step, Term term);
  void Sent(const LocalStep& step, const Transmission& sent);
  // The replica has promised at `since` to elect no successor of the leader of `term`.
  void Promise(Time since, Term term);

 private:
  // `transfer_to`: the term of the election, if a leader has asked for it.
  void CheckFree(const LocalStep& step, Term transfer_to, const char* act) const;

  Duration election_min_;
  Time promised_until_ = kLongAgo;
  Term promised_in_;
  Term invited_to_;  // the latest term in which a leader has asked this replica to campaign
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_
