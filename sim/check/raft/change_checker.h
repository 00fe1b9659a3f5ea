// How the members and the leader change [INV-28 to INV-30].
//
//   raft.member_change  no member id is used twice; a learner gets a vote only after it has held the entry that made it a
//                       learner; a voter is removed only while a majority of those who stay responds; a configuration is
//                       proposed only when the previous one is committed
//   raft.transfer       the successor has held the leader's whole log; a transfer ends within three election timeouts, and the
//                       master grants no cache lease meanwhile; only a successor asks voters to ignore their promise
//   raft.pre_vote       a replica that has just followed its leader grants no pre-vote
#ifndef BRAMAH_SIM_CHECK_RAFT_CHANGE_CHECKER_H_
#define BRAMAH_SIM_CHECK_RAFT_CHANGE_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/api/effects.h"
#include "core/replica/view.h"
#include "core/wire/wire.pb.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ChangeChecker {
 public:
  // `promising`: followers promise their leader not to vote.
  ChangeChecker(uint32_t replicas, Reporter* reporter, bool promising = true)
      : reporter_(reporter), promising_(promising), seen_(replicas) {}

  // A message of one replica reaches another.
  void Delivered(Time at, ReplicaId from, ReplicaId to) { seen_[to.value() - 1].heard_at[from.value()] = at; }
  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);

 private:
  struct Seen {
    LogIndex held;                      // the end of its log, at the most
    std::map<uint32_t, Time> heard_at;  // by sender
    Time followed_at = INT64_MIN;       // when it last acknowledged a round of heartbeats
    std::set<Term> successor_in;        // the terms of leaders that have asked it to lead
    // As a leader.
    v1::Configuration members;
    LogIndex configured_at;                 // of `members`
    std::map<uint32_t, LogIndex> learners;  // each with an entry that names it
    Time transferring_since = kNever;
    Time stepped_at = 0;  // When the replica's latest step was.
  };

  LogIndex HeldBy(uint32_t id) const { return id >= 1 && id <= seen_.size() ? seen_[id - 1].held : LogIndex(); }
  void CheckChange(Time at, ReplicaId leader, LogIndex commit, const v1::Configuration& next);
  void CheckSent(Time at, ReplicaId replica, const replica::ServerView& view, const Message& message);
  void CheckSuccessor(Time at, const CoreEvent& transferred, LogIndex last);
  void CheckTransfer(Time at, ReplicaId leader, const replica::ServerView& view);

  Reporter* reporter_;
  bool promising_;
  std::vector<Seen> seen_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_CHANGE_CHECKER_H_
