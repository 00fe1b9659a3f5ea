// LeaderLeaseChecker checks a leader's half of the leader lease [L1], and its cluster time [L6]. VotePromiseChecker checks the
// voters' half. The checker works out from the messages alone how long the leader may act, and the other lease checkers of a
// master build on that result.
//
// lease.leader: the lease ends at most E_min, less the drift, after the start of a round whose acknowledgements by a majority
//   were delivered. A leader has no lease while its clock is unreliable, or after it has asked a successor to campaign. Cluster
//   time advances no faster than the leader's clock.
//   Broken by: a leader sends a heartbeat, and counts its lease from the arrival of the acknowledgements.
//
// A step after which the leader claims no lease is not a case. In a step that changes the members, a majority of either the old
// or the new configuration suffices.
#ifndef BRAMAH_SIM_CHECK_LEASES_LEADER_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_LEADER_LEASE_CHECKER_H_

#include <cstdint>
#include <vector>

#include "core/replica/view.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each term in which a replica leads needs a new checker. All times are by the leader's clock.
class LeaderLeaseChecker {
 public:
  LeaderLeaseChecker(const LeaseSettings& settings, ReplicaId self, Term term, Time elected_at);

  // Records an acknowledgement that the step receives, and checks the lease that `view`, the state after the step, claims. Must
  // be called before Sent and Stamped.
  void Begin(const LocalStep& step, const replica::ServerView& view);
  // Records a message that begins a round or transfers leadership.
  void Sent(const LocalStep& step, const Transmission& sent);
  // Checks an appended entry whose timestamp is `advance` after that of the previous entry.
  void Stamped(const LocalStep& step, Duration advance);

  Term term() const { return term_; }
  // Returns the end of the longest lease that the delivered acknowledgements justify.
  Time lease_end() const { return confirmed_at_ + length_; }
  // Returns the start of the latest round that a majority has acknowledged, or kLongAgo.
  Time confirmed_at() const { return confirmed_at_; }
  // Returns the latest instant at which provably no later leader exists. With quorum reads, the lease proves nothing.
  Time proven_until() const { return quorum_reads_ ? confirmed_at_ : lease_end() - 1; }
  // Returns the start of the round on which the leader's own claim rests, or kLongAgo if it claims nothing.
  Time claimed_since() const { return claimed_until_ == 0 ? kLongAgo : claimed_until_ - length_; }

 private:
  struct Round {
    uint64_t number = 0;
    Time began = 0;  // When the first message of the round was sent.
  };

  // Records that `voter` has acknowledged a round. Returns whether that may extend the lease.
  bool RecordAcknowledgement(ReplicaId voter, Term term, uint64_t round);
  // Advances `confirmed_at_` to the start of the latest round that a majority has acknowledged.
  void Confirm(Time now);
  // Checks the lease that the leader claims, if that has not ended.
  void CheckClaim(const LocalStep& step) const;

  Duration length_;  // How long a lease lasts from the start of its round.
  bool quorum_reads_;
  uint32_t commit_quorum_;  // If not 0, so many voters take the place of a majority.
  ReplicaId self_;
  Term term_;
  Time stamped_at_;                  // When the leader last appended an entry, or else when it was elected.
  v1::Configuration configuration_;  // The leader's latest configuration.
  LogIndex configured_at_;           // The entry that holds that configuration.
  bool alone_ = false;               // Whether the leader is a majority by itself.
  std::vector<Round> rounds_;        // The rounds that were sent, in rising order.
  std::vector<Time> acknowledged_;   // The start of the latest round that each replica has acknowledged, by its id.
  Time confirmed_at_ = kLongAgo;     // The start of the latest round that a majority has acknowledged.
  Time claimed_until_ = 0;           // The end of the lease that the leader claims. 0 if it claims none.
  bool transferred_ = false;         // Whether the leader has asked a successor to campaign.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_LEADER_LEASE_CHECKER_H_
