#include "sim/check/leases/vote_promise_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/decision.h"

namespace bramah::sim {

void VotePromiseChecker::Begin(const LocalStep& step, Term term) {
  if (std::holds_alternative<ClockRate>(step.input)) Promise(step.local, term);
  if (step.Received<v1::VoteReply>() != nullptr) responded_at_[step.sender] = step.local;
  if (const auto* invitation = step.Received<v1::TimeoutNow>()) {
    invited_to_ = std::max(invited_to_, Term(invitation->term()).Next());
  }
}

void VotePromiseChecker::Sent(const LocalStep& step, const Transmission& sent, const v1::Configuration& members) {
  if (const auto* append = sent.As<v1::AppendReply>()) {
    if (append->can_elect()) CheckRollCall(step, members);
    const bool acknowledges_round = append->round() != 0 && step.Received<v1::AppendRequest>() != nullptr;
    if (acknowledges_round) Promise(step.local, Term(append->term()));
  } else if (const auto* snapshot = sent.As<v1::SnapshotReply>()) {
    if (snapshot->round() != 0) Promise(step.local, Term(snapshot->term()));
  } else if (const auto* request = sent.As<v1::VoteRequest>()) {
    if (!request->roll_call()) CheckCampaign(step, *request);
  } else if (const auto* vote = sent.As<v1::VoteReply>()) {
    if (vote->granted()) CheckVote(step, *vote);
  }
}

void VotePromiseChecker::CheckCampaign(const LocalStep& step, const v1::VoteRequest& campaign) const {
  const Term transfer_to = campaign.transferred() ? Term(campaign.term()) : Term();
  if (transfer_to > invited_to_) step.Report("lease.leader", "campaigns as the successor of a leader that has not asked for it");
  CheckFree(step, transfer_to, "campaigns");
}

void VotePromiseChecker::CheckVote(const LocalStep& step, const v1::VoteReply& vote) const {
  const auto* request = step.Received<v1::VoteRequest>();
  const Term transfer_to = request != nullptr && request->transferred() ? Term(request->term()) : Term();
  CheckFree(step, transfer_to, vote.pre_vote() ? "grants a pre-vote" : "votes");
}

void VotePromiseChecker::Promise(Time since, Term term) {
  promised_until_ = std::max(promised_until_, since + election_min_);
  promised_in_ = std::max(promised_in_, term);
}

void VotePromiseChecker::CheckFree(const LocalStep& step, Term transfer_to, const char* act) const {
  step.Judged("lease.leader");
  if (step.doubted) step.Report("lease.leader", absl::StrCat(act, " while its clock is unreliable"));
  if (step.local >= promised_until_ || transfer_to > promised_in_) return;
  step.Report("lease.leader", absl::StrCat(act, " ", TimeText(promised_until_ - step.local), " before its promise of term ",
                                           promised_in_.value(), " ends"));
}

void VotePromiseChecker::CheckRollCall(const LocalStep& step, const v1::Configuration& members) const {
  const auto responds = [&](ReplicaId id) {
    if (id == self_) return true;
    if (id == step.sender) return false;  // The sender is the stalled leader.
    const auto responded = responded_at_.find(id);
    return responded != responded_at_.end() && step.local - responded->second <= election_min_;
  };
  step.Judged("cause.halt");
  if (!quorums_.AreBothMet(&members, /*replicas=*/0, responds)) {
    step.Report("cause.halt", "offers to replace its leader without a majority that responds");
  }
}

}  // namespace bramah::sim
