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
    if (append->round() != 0 && step.Received<v1::AppendRequest>() != nullptr) Promise(step.local, Term(append->term()));
  } else if (const auto* snapshot = sent.As<v1::SnapshotReply>()) {
    if (snapshot->round() != 0) Promise(step.local, Term(snapshot->term()));
  } else if (const auto* campaign = sent.As<v1::VoteRequest>(); campaign != nullptr && !campaign->roll_call()) {
    if (campaign->transferred() && Term(campaign->term()) > invited_to_) {
      step.Report("lease.leader", "campaigns as the successor of a leader that has not asked for it");
    }
    CheckFree(step, Term(campaign->transferred() ? campaign->term() : 0), "campaigns");
  } else if (const auto* vote = sent.As<v1::VoteReply>(); vote != nullptr && vote->granted()) {
    const auto* request = step.Received<v1::VoteRequest>();
    const Term transfer_to(request != nullptr && request->transferred() ? request->term() : 0);
    CheckFree(step, transfer_to, vote->pre_vote() ? "grants a pre-vote" : "votes");
  }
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
  const auto is_there = [&](ReplicaId id) {
    const auto responded = responded_at_.find(id);
    return id == self_ ||
           (id != step.sender && responded != responded_at_.end() && step.local - responded->second <= election_min_);
  };
  step.Judged("cause.halt");
  if (!MayDecide(&members, 0, is_there))
    step.Report("cause.halt", "offers to replace its leader without a majority that responds");
}

}  // namespace bramah::sim
