// VotePromiseChecker checks a voter's half of the leader lease [L1]. A replica that acknowledges a leader's round promises not to
// help elect another leader for E_min. LeaderLeaseChecker checks the leader's half.
//
// lease.leader: a replica neither votes nor campaigns while its clock is unreliable. Nor does it within E_min after it has
//   acknowledged a round, has begun a round on which its own lease rests, has restarted, or has learnt that its clock is reliable
//   again. It campaigns as a leader's successor only if that leader has asked it to.
//   Broken by: a follower acknowledges a heartbeat, and grants a vote half of E_min later.
// cause.halt: a follower tells a stalled leader that it can be replaced only if a majority without that leader has responded
//   within E_min.
//   Broken by: one follower of two is down, and the other tells the leader that they can elect a successor.
//
// The wait does not apply to the election of a leader's chosen successor, if its term is later than that of the promise. A roll
// call is sent as a VoteRequest, but does not count as a campaign.
#ifndef BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_

#include <map>

#include "sim/base/decision.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker. All times are by the replica's clock.
class VotePromiseChecker {
 public:
  VotePromiseChecker(const LeaseSettings& settings, ReplicaId self)
      : election_min_(settings.election_min), quorums_(settings.quorums), self_(self) {}

  // Records the input of a step. Must be called before Sent. `term` is the replica's term after the step.
  void Begin(const LocalStep& step, Term term);
  // Checks a vote or a campaign that the step sends, or records the promise that an acknowledgement makes.
  void Sent(const LocalStep& step, const Transmission& sent, const v1::Configuration& members);
  // Records that the replica has promised at `since` to elect no successor of the leader of `term`.
  void Promise(Time since, Term term);

 private:
  // Checks a request for votes or pre-votes.
  void CheckCampaign(const LocalStep& step, const v1::VoteRequest& campaign) const;
  // Checks a vote or pre-vote that is granted.
  void CheckVote(const LocalStep& step, const v1::VoteReply& vote) const;
  // Checks that no promise forbids `act`, a verb for the report. `transfer_to` is the term of the election if a leader has asked
  // for that election, and otherwise none.
  void CheckFree(const LocalStep& step, Term transfer_to, const char* act) const;
  // Checks a follower's statement that the other voters can elect a successor of the step's sender.
  void CheckRollCall(const LocalStep& step, const v1::Configuration& members) const;

  Duration election_min_;  // How long a promise lasts.
  Quorums quorums_;
  ReplicaId self_;
  std::map<ReplicaId, Time> responded_at_;  // When the latest VoteReply of each replica arrived.
  Time promised_until_ = kLongAgo;          // The end of the latest promise.
  Term promised_in_;                        // The highest term in which the replica has made a promise.
  Term invited_to_;                         // The latest term in which a leader has asked this replica to campaign.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_VOTE_PROMISE_CHECKER_H_
