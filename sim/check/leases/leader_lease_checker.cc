#include "sim/check/leases/leader_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/decision.h"

namespace bramah::sim {

LeaderLeaseChecker::LeaderLeaseChecker(const LeaseSettings& settings, ReplicaId self, Term term, Time elected_at)
    : length_(settings.Claimable(settings.election_min)),
      quorum_reads_(settings.quorum_reads),
      self_(self),
      term_(term),
      stamped_at_(elected_at) {}

void LeaderLeaseChecker::Begin(const LocalStep& step, const replica::ServerView& view) {
  claimed_until_ = view.authority_until;
  bool news = alone_;
  if (const auto* append = step.Received<v1::AppendReply>()) {
    news |= Acknowledged(step.sender, Term(append->term()), append->round());
  } else if (const auto* snapshot = step.Received<v1::SnapshotReply>()) {
    news |= Acknowledged(step.sender, Term(snapshot->term()), snapshot->round());
  }
  if (news) Confirm(step.local);
  // In a step that changes the members, a majority of either configuration counts.
  if (configuration_.members().empty() || view.configured_at != configured_at_) {
    configuration_ = *view.configuration;
    configured_at_ = view.configured_at;
    alone_ = MayDecide(&configuration_, 0, [this](ReplicaId id) { return id == self_; });
    Confirm(step.local);
  }
  CheckClaim(step);
}

bool LeaderLeaseChecker::Acknowledged(ReplicaId voter, Term term, uint64_t round) {
  const auto sent = std::find_if(rounds_.rbegin(), rounds_.rend(), [round](const auto& each) { return each.first <= round; });
  if (term != term_ || sent == rounds_.rend()) return false;
  if (voter.value() >= acknowledged_.size()) acknowledged_.resize(voter.value() + 1, kLongAgo);
  acknowledged_[voter.value()] = std::max(acknowledged_[voter.value()], sent->second);
  return sent->second > confirmed_at_;
}

void LeaderLeaseChecker::Confirm(Time now) {
  const auto consider = [this](Time start) {
    const auto promised = [&](ReplicaId id) {
      return id == self_ || (id.value() < acknowledged_.size() && acknowledged_[id.value()] >= start);
    };
    if (start > confirmed_at_ && MayDecide(&configuration_, 0, promised)) confirmed_at_ = start;
  };
  if (alone_) confirmed_at_ = now;
  for (const Time start : acknowledged_) consider(start);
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
  if (round > (rounds_.empty() ? 0 : rounds_.back().first)) rounds_.emplace_back(round, step.local);
  if (sent.As<v1::TimeoutNow>() == nullptr) return;
  transferred_ = true;
  CheckClaim(step);
}

void LeaderLeaseChecker::Stamped(const LocalStep& step, Duration advance) {
  const Duration elapsed = step.local - std::exchange(stamped_at_, step.local);
  if (advance <= elapsed) return;
  step.Report("lease.leader", absl::StrCat("advances cluster time by ", TimeText(advance), " within ", TimeText(elapsed)));
}

}  // namespace bramah::sim
