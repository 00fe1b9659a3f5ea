// lease.leader, the leader's half of L1, and L6, for one term. The lease ends at most E_min / R after the start of a round whose
// acknowledgements by a majority were delivered. There is none on an unreliable clock or after a transfer. Cluster time advances
// no faster than the leader's clock.
#ifndef BRAMAH_SIM_CHECK_LEASES_LEADER_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_LEADER_LEASE_CHECKER_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "core/replica/view.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class LeaderLeaseChecker {
 public:
  LeaderLeaseChecker(const LeaseSettings& settings, ReplicaId self, Term term, Time elected_at);

  // Call it before the effects of the step are passed on. `view` is the state after the step.
  void Begin(const LocalStep& step, const replica::ServerView& view);
  void Sent(const LocalStep& step, const Transmission& sent);
  // The leader has appended an entry whose timestamp is `advance` after that of the previous one.
  void Stamped(const LocalStep& step, Duration advance);

  Term term() const { return term_; }
  // Returns the end of the longest lease that the delivered acknowledgements justify.
  Time lease_end() const { return confirmed_at_ + length_; }
  // Returns the start of the latest round that a majority has acknowledged.
  Time confirmed_at() const { return confirmed_at_; }
  // Returns the latest instant at which provably no later leader exists. With quorum reads, the lease proves nothing.
  Time proven_until() const { return quorum_reads_ ? confirmed_at_ : lease_end() - 1; }
  // Returns the start of the round on which the leader's own claim rests, or kLongAgo if it claims nothing.
  Time claimed_since() const { return claimed_until_ == 0 ? kLongAgo : claimed_until_ - length_; }

 private:
  // Returns whether the acknowledgement may extend the lease.
  bool Acknowledged(ReplicaId voter, Term term, uint64_t round);
  void Confirm(Time now);
  void CheckClaim(const LocalStep& step) const;

  Duration length_;
  bool quorum_reads_;
  ReplicaId self_;
  Term term_;
  Time stamped_at_;
  v1::Configuration configuration_;
  LogIndex configured_at_;
  bool alone_ = false;                             // The leader is the only voter.
  std::vector<std::pair<uint64_t, Time>> rounds_;  // Each round and when it was first sent, in rising order.
  std::vector<Time> acknowledged_;                 // The start of the latest round that each replica has acknowledged, by its id.
  Time confirmed_at_ = kLongAgo;                   // The start of the latest round that a majority has acknowledged.
  Time claimed_until_ = 0;
  bool transferred_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_LEADER_LEASE_CHECKER_H_
