#include "sim/check/raft/change_checker.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"

namespace bramah::sim {
namespace {

uint32_t GreatestId(const v1::Configuration& configuration) {
  uint32_t greatest = configuration.latest_member();
  for (const v1::Member& member : configuration.members()) greatest = std::max(greatest, member.id());
  return greatest;
}

int CountSeats(const v1::Configuration& configuration, v1::Seat seat) {
  return static_cast<int>(std::count_if(configuration.members().begin(), configuration.members().end(),
                                        [seat](const v1::Member& member) { return member.seat() == seat; }));
}

void NoteLearners(const v1::Configuration& configuration, LogIndex index, std::map<uint32_t, LogIndex>& learners) {
  for (const v1::Member& member : configuration.members()) {
    if (member.seat() == v1::SEAT_LEARNER) learners.try_emplace(member.id(), index);
  }
}

}  // namespace

void ChangeChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  Seen& seen = seen_[replica.value() - 1];
  if (view.ready) seen.held = std::max(seen.held, view.log->last());
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kBecameLeader) {
      seen.members = *view.configuration;
      seen.configured_at = view.configured_at;
      seen.learners.clear();
      NoteLearners(seen.members, view.configured_at, seen.learners);
    }
    if (event.kind == CoreEvent::kTransferred) CheckSuccessor(at, event, view.log->last());
    v1::Configuration next;
    if (event.kind != CoreEvent::kMembersChanged || !next.ParseFromString(std::string(view.log->At(event.index).payload())))
      continue;
    CheckChange(at, replica, view.commit, next);
    NoteLearners(next, event.index, seen.learners);
    seen.members = next;
    seen.configured_at = event.index;
  }
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kSend) CheckSent(at, replica, view, {effects.send(ref).kind, effects.send(ref).body});
  }
  CheckTransfer(at, replica, view);
}

void ChangeChecker::CheckChange(Time at, ReplicaId leader, LogIndex commit, const v1::Configuration& next) {
  const Seen& seen = seen_[leader.value() - 1];
  const auto report = [&](const std::string& what, const char* checker = "raft.member_change") {
    reporter_->Report(checker, at, absl::StrCat("r", leader.value(), " ", what));
  };
  reporter_->Judged("raft.member_change");
  if (commit < seen.configured_at) report("proposes a configuration before the previous one is committed");
  if (GreatestId(next) < GreatestId(seen.members))
    report(absl::StrCat("frees the id ", GreatestId(seen.members), " for another replica"));
  int responding = 0;
  for (const v1::Member& member : next.members()) {
    const auto learner = seen.learners.find(member.id());
    if (member.seat() != v1::SEAT_LEARNER && learner != seen.learners.end() && HeldBy(member.id()) < learner->second) {
      report(absl::StrCat("promotes r", member.id(), ", which has not caught up"));
    }
    const auto heard = seen.heard_at.find(member.id());
    const bool responds =
        member.id() == leader.value() || (heard != seen.heard_at.end() && at - heard->second <= 2 * next.election_min_ns());
    if (member.seat() == v1::SEAT_VOTER && responds) ++responding;
  }
  const bool removes =
      CountSeats(next, v1::SEAT_LEAVING) > CountSeats(seen.members, v1::SEAT_LEAVING) && CountSeats(next, v1::SEAT_JOINING) == 0;
  if (removes && 2 * responding <= CountSeats(next, v1::SEAT_VOTER))
    report("removes a voter that the cell needs for its quorum", "raft.member_change/time");
}

void ChangeChecker::CheckSuccessor(Time at, const CoreEvent& transferred, LogIndex last) {
  const uint32_t id = transferred.replica.value();
  reporter_->Judged("raft.transfer");
  if (HeldBy(id) < last)
    return reporter_->Report("raft.transfer", at, absl::StrCat("r", id, " is asked to lead, but lacks entries"));
  seen_[id - 1].successor_in.insert(transferred.term);
}

// A leader that was paused may take several steps in one instant before it looks at the time.
void ChangeChecker::CheckTransfer(Time at, ReplicaId leader, const replica::ServerView& view) {
  Seen& seen = seen_[leader.value() - 1];
  const Time stepped_at = std::exchange(seen.stepped_at, at);
  if (!view.ready || view.role != replica::Role::kLeader || !view.hands_over) {
    seen.transferring_since = kNever;
  } else if (seen.transferring_since == kNever) {
    seen.transferring_since = at;
  } else if (at > stepped_at && stepped_at - seen.transferring_since > 3 * view.configuration->election_min_ns()) {
    const std::string lasted = TimeText(at - seen.transferring_since);
    reporter_->Report("raft.transfer/time", at, absl::StrCat("r", leader.value(), " has been transferring for ", lasted));
  }
}

void ChangeChecker::CheckSent(Time at, ReplicaId replica, const replica::ServerView& view, const Message& message) {
  Seen& seen = seen_[replica.value() - 1];
  const auto report = [&](const char* checker, const char* what) {
    reporter_->Report(checker, at, absl::StrCat("r", replica.value(), " ", what));
  };
  if (const auto* append = message.As<v1::AppendReply>()) {
    if (append->round() != 0) seen.followed_at = at;
  } else if (const auto* request = message.As<v1::VoteRequest>()) {
    if (!request->transferred() || seen.successor_in.contains(Term(request->term() - 1))) return;
    report("raft.transfer", "campaigns as a successor, but no leader has asked it to");
  } else if (const auto* vote = message.As<v1::VoteReply>()) {
    const bool follows = seen.followed_at > at - view.configuration->election_min_ns() / 2;
    if (promising_ && vote->pre_vote()) reporter_->Judged("raft.pre_vote");
    if (promising_ && follows && vote->pre_vote() && vote->granted())
      report("raft.pre_vote", "grants a pre-vote while it has a leader");
  } else if (const auto* pong = message.As<v1::Ping>()) {
    if (pong->cache_ns() > 0 && seen.transferring_since != kNever)
      report("raft.transfer", "grants a cache lease during a transfer");
  }
}

}  // namespace bramah::sim
