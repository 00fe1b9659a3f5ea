#include "sim/run/checks/original_checker.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/raft/log.h"

namespace bramah::sim {

// A leader may append an entry of its own in any step.
OriginalChecker::State OriginalChecker::StateOf(const replica::ServerView& view) {
  const LogIndex last = view.role == replica::Role::kLeader ? LogIndex() : view.log->last();
  return {view.term, view.vote, view.leader, last, view.standing};
}

void OriginalChecker::DeliveredToReplica(const std::string& from, const replica::ServerView& view) {
  if (!view.ready) return;
  if (view.hands_over) return reporter_->NotJudged("operator.copy", "the replica hands over its leadership");
  from_ = from;
  before_ = StateOf(view);
}

void OriginalChecker::DeliveredToClient(Time at, const std::string& from, const std::string& to, MessageKind kind) {
  reporter_->Judged("operator.copy");
  if (kind == MessageKind::kHello || kind == MessageKind::kFarewell) return;
  reporter_->Report("operator.copy", at, absl::StrCat(to, " is served by ", from, ", a copy of its cell"));
}

void OriginalChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view) {
  std::optional<State> before = std::exchange(before_, std::nullopt);
  if (!before.has_value()) return;
  reporter_->Judged("operator.copy");
  if (view.standing == v1::STANDING_CLAIMED) std::get<v1::Standing>(*before) = view.standing;
  if (*before == StateOf(view)) return;
  reporter_->Report("operator.copy", at, absl::StrCat("r", replica.value(), " is changed by a message of the copy ", from_));
}

}  // namespace bramah::sim
