#include "sim/check/causes/deadlines/event_deadline_checker.h"

#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"

namespace bramah::sim {

void EventDeadlineChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change,
                                      SessionId session) {
  const auto& [instance, before, after] = change;
  const session::Session* const watcher = cell.FindSession(session);
  if (watcher == nullptr || before == NodeFacts()) return;
  const lock::Node* const node = cell.tree().Find(instance);
  const bool own = entry.command.session() == session.value();
  for (const auto& [id, handle] : watcher->handles()) {
    // The response tells a handle of its own change [D-23].
    if (handle.instance != instance || (own && (entry.command.handle() == id.value() || entry.command.kind() == v1::BATCH)))
      continue;
    const auto owe = [&, id = id, events = handle.events](bool happened, v1::EventKind kind, uint64_t number) {
      if (!happened || (events & kind) == 0) return;
      owed_.push_back({entry.at, session, id, kind, number});
      const auto tells = [&](const cell::Notice& notice) {
        return notice.kind == kind && notice.session == session && notice.handle == id;
      };
      if (std::ranges::none_of(entry.notices, tells)) omitted_ = owed_.back();
    };
    owe(node == nullptr, v1::EVENT_HANDLE_INVALID, 0);
    if (node == nullptr) continue;
    const bool granted = after.lock != before.lock;
    owe(after.contents != before.contents, v1::EVENT_CONTENTS, after.contents);
    owe(after.children != before.children, v1::EVENT_CHILDREN, after.children.value());
    owe(granted && node->lock.HoldOf({session, id}) == nullptr, v1::EVENT_LOCK_ACQUIRED, after.lock.value());
    owe(after.holders < before.holders + (granted ? 1 : 0), v1::EVENT_LOCK_RELEASED, cell.last().value());
  }
}

void EventDeadlineChecker::Follow(const ProcessStep& step, Epoch epoch) {
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kMasterFailedOver || event.kind == CoreEvent::kEventsLost) lost_at_ = step.at;
    if (event.kind != CoreEvent::kLockAcquired && event.kind != CoreEvent::kLockReleased) continue;
    const v1::EventKind kind = event.kind == CoreEvent::kLockAcquired ? v1::EVENT_LOCK_ACQUIRED : v1::EVENT_LOCK_RELEASED;
    locks_told_[{client::AtMaster(event.handle), kind}] = event.generation.value();
  }
  const auto* const reply = step.Received<v1::Reply>();
  if (reply != nullptr && (reply->outcome().code() == v1::OK || reply->outcome().code() == v1::STALE_HANDLE))
    std::erase_if(rereads_, [reply](const auto& reread) { return reread.second == reply->id(); });
  step.ForEachSent<v1::Request>([this](ConnId, const v1::Request& request) {
    if (request.command().kind() == v1::GET_STAT) rereads_[request.command().handle()] = request.id();
  });
  const auto* const alive = step.Received<v1::KeepAliveReply>();
  // A second copy of a response does not show that the next KeepAlive has arrived.
  const bool served = alive != nullptr && alive->code() == v1::OK && alive->epoch() == epoch.value() &&
                      std::pair(alive->session(), alive->nonce()) > answered_;
  if (served) answered_ = {alive->session(), alive->nonce()};
  if (served && (served_since_ == kNever || served_since_ <= disrupted_(step.number))) served_since_ = step.at;
  if (step.client->state != client::SessionState::kActive || (alive != nullptr && alive->code() != v1::OK))
    served_since_ = kNever;
}

bool EventDeadlineChecker::IsTold(const Owed& owed, const client::Watch& watch) const {
  if (watch.gone || (watch.events & owed.kind) == 0) return true;
  if (owed.kind == v1::EVENT_CONTENTS) return watch.content_generation >= owed.number;
  if (owed.kind == v1::EVENT_CHILDREN) return watch.children_changed.value() >= owed.number;
  const auto told = locks_told_.find({owed.handle, owed.kind});
  return owed.kind != v1::EVENT_HANDLE_INVALID &&
         (lost_at_ >= owed.at || (told != locks_told_.end() && told->second >= owed.number));
}

// Half of the margin has room for ten round trips that are not late. With quorum reads, an answer may wait for two rounds.
Duration EventDeadlineChecker::Allowed() const { return settings_->margin_min / 2 + 2 * settings_->election_min; }

void EventDeadlineChecker::CheckKeptLocks(const ProcessStep& step, const ClientRecord& record, const cell::Cell& cell) {
  if (step.at < next_look_) return;
  next_look_ = step.at + Allowed() / 4;
  const auto before = std::exchange(wanted_since_, {});
  for (const auto& [id, own] : record.handles) {
    const HandleId handle = client::AtMaster(HandleId(id));
    const lock::Node* const node = own.holds || own.poisoned ? nullptr : cell.tree().Find(own.instance);
    const auto* const hold = node == nullptr ? nullptr : node->lock.HoldOf({record.session, handle});
    if (hold == nullptr || node->lock.waiters().empty()) continue;
    // The liveness checkers judge how long a request may take.
    const auto is_on_handle = [id = id](const client::CallView& call) { return call.command->handle() == id; };
    if (std::ranges::any_of(step.client->ListCalls(), is_on_handle)) continue;
    const auto known = before.find({handle, hold->generation});
    const Time since = wanted_since_[{handle, hold->generation}] = known == before.end() ? step.at : known->second;
    step.Judged("event.delivery");
    if (std::max(since, served_since_) >= step.at - Allowed() || disrupted_(step.number) >= served_since_) continue;
    step.Report("event.delivery", "keeps the released lock of " + own.path + ", although another handle waits for it");
  }
}

void EventDeadlineChecker::AfterStep(const ProcessStep& step, const ClientRecord& record, Epoch epoch) {
  Follow(step, epoch);
  if (const std::optional<Owed> omitted = std::exchange(omitted_, std::nullopt)) {
    step.Report("event.delivery", absl::StrCat("is owed the ", v1::EventKind_Name(omitted->kind), " of handle ",
                                               omitted->handle.value(), ", but the cell has raised none"));
  }
  const Time due = step.at - Allowed();
  for (; !owed_.empty() && owed_.front().at < due; owed_.pop_front()) {
    const Owed& owed = owed_.front();
    const std::vector<client::Watch>& watches = *step.client->watches;
    const auto watch =
        std::ranges::find_if(watches, [&](const auto& each) { return client::AtMaster(each.handle) == owed.handle; });
    if (step.client->session != owed.session || watch == watches.end()) {
      step.NotJudged("event.delivery", "the handle is not open");
      continue;
    }
    if (!IsTold(owed, *watch)) {
      const auto uses_handle = [&](const auto& call) {
        return call.second.command.handle() == watch->handle.value() || call.second.command.kind() == v1::BATCH;
      };
      // The liveness checkers judge how long a request may take.
      const bool asks =
          rereads_.contains(owed.handle.value()) || (lost_at_ >= 0 && std::ranges::any_of(record.calls, uses_handle));
      if (served_since_ >= due || asks || disrupted_(step.number) >= served_since_) return;
      step.Report("event.delivery",
                  absl::StrCat("has not had the ", v1::EventKind_Name(owed.kind), " of handle ", watch->handle.value(), " after ",
                               TimeText(step.at - std::max(owed.at, served_since_)), " without a disruption"));
    }
    step.Judged("event.delivery");
  }
}

}  // namespace bramah::sim
