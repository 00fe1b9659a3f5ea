// lease.leader, the voter's half of L1. A replica neither votes nor campaigns on an unreliable clock, or within E_min of
// acknowledging or beginning a round, of a restart, or of its clock becoming reliable. Only a leadership transfer to a later term
// overrides the wait.
// cause.halt: a follower tells a stalled leader that it can be replaced only if a majority without it has just responded.
#ifndef BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_

#include <map>

#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class VotePromiseChecker {
 public:
  VotePromiseChecker(const LeaseSettings& settings, ReplicaId self) : election_min_(settings.election_min), self_(self) {}

  // Call it before the effects of the step are passed on, with the replica's term.
  void Begin(const LocalStep& step, Term term);
  void Sent(const LocalStep& step, const Transmission& sent, const v1::Configuration& members);
  // The replica has promised at `since` to elect no successor of the leader of `term`.
  void Promise(Time since, Term term);

 private:
  // Checks that no promise forbids `act`. `transfer_to` is the term of the election, if a leader has asked for it.
  void CheckFree(const LocalStep& step, Term transfer_to, const char* act) const;
  void CheckRollCall(const LocalStep& step, const v1::Configuration& members) const;

  Duration election_min_;
  ReplicaId self_;
  std::map<ReplicaId, Time> responded_at_;  // The latest VoteReply of each replica arrived then.
  Time promised_until_ = kLongAgo;
  Term promised_in_;
  Term invited_to_;  // The latest term in which a leader has asked this replica to campaign.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_
