#include "sim/check/leases/leader_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/decision.h"

namespace bramah::sim {

LeaderLeaseChecker::LeaderLeaseChecker(const LeaseSettings& settings, ReplicaId self, Term term, Time elected_at)
    : length_(settings.Claimable(settings.election_min)),
      quorum_reads_(settings.quorum_reads),
      commit_quorum_(settings.quorums.commit),
      self_(self),
      term_(term),
      stamped_at_(elected_at) {}

void LeaderLeaseChecker::Begin(const LocalStep& step, const replica::ServerView& view) {
  claimed_until_ = view.authority_until;
  bool may_extend_lease = false;
  if (const auto* append = step.Received<v1::AppendReply>()) {
    may_extend_lease = RecordAcknowledgement(step.sender, Term(append->term()), append->round());
  } else if (const auto* snapshot = step.Received<v1::SnapshotReply>()) {
    may_extend_lease = RecordAcknowledgement(step.sender, Term(snapshot->term()), snapshot->round());
  }
  if (may_extend_lease || alone_) Confirm(step.local);
  // In a step that changes the members, a majority of either configuration counts.
  if (configuration_.members().empty() || view.configured_at != configured_at_) {
    configuration_ = *view.configuration;
    configured_at_ = view.configured_at;
    alone_ = MayDecide(&configuration_, /*replicas=*/0, commit_quorum_, [this](ReplicaId id) { return id == self_; });
    Confirm(step.local);
  }
  CheckClaim(step);
}

bool LeaderLeaseChecker::RecordAcknowledgement(ReplicaId voter, Term term, uint64_t round) {
  const auto sent = std::find_if(rounds_.rbegin(), rounds_.rend(), [round](const Round& each) { return each.number <= round; });
  if (term != term_ || sent == rounds_.rend()) return false;
  if (voter.value() >= acknowledged_.size()) acknowledged_.resize(voter.value() + 1, kLongAgo);
  acknowledged_[voter.value()] = std::max(acknowledged_[voter.value()], sent->began);
  return sent->began > confirmed_at_;
}

void LeaderLeaseChecker::Confirm(Time now) {
  if (alone_) confirmed_at_ = now;
  for (const Time start : acknowledged_) {
    if (start <= confirmed_at_) continue;
    const auto has_promised = [&](ReplicaId id) {
      return id == self_ || (id.value() < acknowledged_.size() && acknowledged_[id.value()] >= start);
    };
    if (MayDecide(&configuration_, /*replicas=*/0, commit_quorum_, has_promised)) confirmed_at_ = start;
  }
}

void LeaderLeaseChecker::CheckClaim(const LocalStep& step) const {
  if (claimed_until_ == 0 || claimed_until_ <= step.local) return;
  step.Judged("lease.leader");
  if (step.doubted) step.Report("lease.leader", "has a leader lease while its clock is unreliable");
  if (transferred_) step.Report("lease.leader", "has a leader lease after it asked a successor to campaign");
  if (claimed_until_ <= lease_end()) return;
  const Duration excess = claimed_until_ - std::max(lease_end(), step.local);
  step.Report("lease.leader", absl::StrCat("claims a leader lease for ", TimeText(excess),
                                           " longer than the acknowledgements of term ", term_.value(), " allow"));
}

void LeaderLeaseChecker::Sent(const LocalStep& step, const Transmission& sent) {
  uint64_t round = 0;
  if (const auto* append = sent.As<v1::AppendRequest>()) round = append->round();
  if (const auto* chunk = sent.As<v1::SnapshotChunk>()) round = chunk->round();
  const uint64_t latest_round = rounds_.empty() ? 0 : rounds_.back().number;
  if (round > latest_round) rounds_.push_back({.number = round, .began = step.local});
  if (sent.As<v1::TimeoutNow>() == nullptr) return;
  transferred_ = true;
  CheckClaim(step);
}

void LeaderLeaseChecker::Stamped(const LocalStep& step, Duration advance) {
  const Duration elapsed = step.local - stamped_at_;
  stamped_at_ = step.local;
  if (advance <= elapsed) return;
  step.Report("lease.leader", absl::StrCat("advances cluster time by ", TimeText(advance), " within ", TimeText(elapsed)));
}

}  // namespace bramah::sim
