#include "sim/check/operator/order_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/cell/cell.h"
#include "sim/base/releases.h"
#include "sim/base/short_text.h"

namespace bramah::sim {

void OrderChecker::AfterStep(Time at, ReplicaId replica, uint64_t features, const replica::ServerView& view,
                             const Effects& effects) {
  if (!view.ready) return;
  if (view.commit > scanned_) NoteCommitted(view);
  if (view.changed_from && features != kSimulatedFeatures) CheckStored(at, replica, features, view);
  if (view.role == replica::Role::kLeader) led_at_[replica.value()] = at;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kOperatorAction && event.session) mastered_in_ = std::max(mastered_in_, view.term);
    const auto evicted = event.kind == CoreEvent::kSessionLease ? evicted_.find(event.session) : evicted_.end();
    if (evicted != evicted_.end() && view.term >= evicted->second) {
      reporter_->Report(
          "operator.done", at,
          absl::StrCat("r", replica.value(), " extends session ", event.session.value(), ", which an operator has ended"));
    }
  }
}

// Any later leader may tell it that such an entry is committed. Every entry that uses a feature follows the one that enables it.
void OrderChecker::CheckStored(Time at, ReplicaId replica, uint64_t features, const replica::ServerView& view) {
  uint64_t needs = view.cell->features();
  v1::Command command;
  for (LogIndex index = std::max(view.changed_from, view.log->base().Next()); index <= view.log->last(); index = index.Next()) {
    const raft::Entry& entry = view.log->At(index);
    if (entry.kind() != raft::EntryKind::kCommand || !command.ParseFromString(std::string(entry.payload()))) continue;
    reporter_->Judged("operator.features");
    needs |= command.features();
  }
  if ((needs & ~features) == 0) return;
  reporter_->Report("operator.features", at,
                    absl::StrCat("r", replica.value(), " stores the enabling of a feature that its release does not know"));
}

void OrderChecker::NoteCommitted(const replica::ServerView& view) {
  if (scanned_ < view.log->base() && view.configured_at <= view.commit) Note(*view.configuration);  // of a restored cell
  for (LogIndex index = std::max(scanned_, view.log->evicted()).Next(); index <= view.commit; index = index.Next()) {
    const raft::Entry& entry = view.log->At(index);
    if (entry.kind() != raft::EntryKind::kConfiguration) continue;
    v1::Configuration configuration;
    if (configuration.ParseFromString(std::string(entry.payload()))) Note(configuration);
  }
  scanned_ = view.commit;
}

void OrderChecker::Note(const v1::Configuration& configuration) {
  committed_ = configuration;
  for (const v1::Member& member : configuration.members()) {
    if (member.seat() == v1::SEAT_VOTER) voted_.insert(member.id());
    located_.emplace(member.id(), member.endpoint());
  }
}

bool OrderChecker::IsCommitted(const v1::MemberChange& change) const {
  const auto leaves = [&](const v1::Member& member) { return member.id() == change.leaves(); };
  return (!change.has_joins() || voted_.contains(change.joins().id())) &&
         (!change.has_moves() || located_.contains({change.moves().id(), change.moves().endpoint()})) &&
         std::none_of(committed_.members().begin(), committed_.members().end(), leaves);
}

void OrderChecker::Ended(Time at, const std::string& principal, const v1::Command& order, Time began, v1::Code code,
                         const std::string& owner) {
  const std::string what =
      absl::StrCat(order.kind() == v1::NONE ? "the backup" : v1::CommandKind_Name(order.kind()), " of ", principal);
  const bool own = order.kind() == v1::EVICT_SESSION && owner == principal;
  reporter_->Judged("operator.rights");
  if (code == v1::OK && !IsOperator(principal) && !own)
    reporter_->Report("operator.rights", at, what + " succeeds, but the caller is not an operator");
  if (code == v1::PERMISSION_DENIED && IsOperator(principal))
    reporter_->Report("operator.rights", at, what + " is denied, but the caller is an operator");
  if (code != v1::OK) return;
  reporter_->Judged("operator.done");
  if (order.kind() == v1::CHANGE_MEMBERS && !IsCommitted(order.change())) {
    reporter_->Report("operator.done", at, what + " is reported as done, but is not committed");
  }
  if (order.kind() == v1::HAND_OVER && order.successor() != 0 && led_at_[order.successor()] < began) {
    reporter_->Report("operator.done", at,
                      absl::StrCat(what, " is reported as done, but r", order.successor(), " has not become leader"));
  }
  if (order.kind() != v1::EVICT_SESSION) return;
  evicted_.emplace(SessionId(order.other()), mastered_in_);
}

void OrderChecker::Waited(Time at, const v1::Command& order, uint32_t idle_polls) {
  constexpr uint32_t kIdlePollsMax = 10;
  if (order.kind() != v1::CHANGE_MEMBERS || idle_polls <= kIdlePollsMax) return;
  reporter_->Report("operator.done", at,
                    absl::StrCat(ShortText(order), " keeps waiting for a change that the cell has dropped"));
}

void OrderChecker::Listed(Time at, const std::string& principal, const v1::Outcome& outcome) {
  for (const v1::SessionState& session : outcome.sessions()) {
    if (session.principal() == principal || IsOperator(principal)) continue;
    reporter_->Report("operator.rights", at,
                      absl::StrCat(principal, " is not an operator, but sees a session of ", session.principal()));
  }
}

}  // namespace bramah::sim
