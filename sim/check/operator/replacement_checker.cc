#include "sim/check/operator/replacement_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/short_text.h"

namespace bramah::sim {

void ReplacementChecker::Delivered(Time at, ReplicaId from, ReplicaId to, const Message& message) {
  const auto* const reply = message.As<v1::AppendReply>();
  if (reply != nullptr && reply->success()) heard_[{to, from}] = {at, Term(reply->term())};
}

void ReplacementChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  if (!view.ready) return;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kBecameLeader) continue;
    for (const v1::Member& member : view.configuration->members()) heard_[{replica, ReplicaId(member.id())}] = {at, view.term};
  }
  const auto& members = view.configuration->members();
  const auto learner =
      std::find_if(members.begin(), members.end(), [](const v1::Member& member) { return member.replaces() != 0; });
  const ReplicaId now(learner == members.end() ? 0 : learner->id());
  const ReplicaId before = std::exchange(learners_[replica], now);
  const auto changes = [](const CoreEvent& event) { return event.kind == CoreEvent::kMembersChanged; };
  if (now == before || std::none_of(effects.events().begin(), effects.events().end(), changes)) return;
  const auto stays = [before](const v1::Member& member) { return ReplicaId(member.id()) == before; };
  if (!now && std::any_of(members.begin(), members.end(), stays)) return;  // the learner has caught up
  const ReplicaId dead = now ? ReplicaId(learner->replaces()) : before;
  const auto heard = heard_.find({replica, dead});
  const bool recently = heard != heard_.end() && heard->second.term == view.term && at - heard->second.at < dead_for_;
  reporter_->Judged("operator.replacement");
  if ((!recently && dead != replica) || by_hand_.contains({now, dead})) return;
  const Witness response{recently ? heard->second.at : at, Subject::Replica(dead.value()), "begins to be silent"};
  reporter_->Report("operator.replacement", at,
                    absl::StrCat("r", replica.value(), " considers r", dead.value(),
                                 " dead, although it responded, or the leader was elected, within ", TimeText(dead_for_)),
                    {}, WitnessIf(recently, response));
}

void ReplacementChecker::Ordered(Time at, const v1::MemberChange& change, const std::vector<admin::Listed>& list) {
  const auto joins = [&change](const admin::Listed& listed) { return listed.endpoint == change.joins().endpoint(); };
  reporter_->Judged("operator.replacement");
  if (change.has_joins() ? std::any_of(list.begin(), list.end(), joins) : !list.empty()) return;
  reporter_->Report(
      "operator.replacement", at,
      absl::StrCat("a watcher requests ", ShortText(change), ", which its list of ", list.size(), " does not allow"));
}

}  // namespace bramah::sim
