#include "sim/check/causes/deadlines/event_deadline_checker.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"
#include "sim/check/data/acl_checker.h"

namespace bramah::sim {

void EventDeadlineChecker::Owe(const AppliedEntry& entry, const OwedEvent& event) {
  owed_.push_back(event);
  const auto raises_event = [&event](const cell::Notice& notice) {
    return notice.kind == event.kind && notice.session == event.session && notice.handle == event.handle;
  };
  if (std::ranges::none_of(entry.notices, raises_event)) not_raised_ = event;
}

void EventDeadlineChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change,
                                      SessionId session) {
  const NodeFacts& before = change.before;
  const NodeFacts& after = change.after;
  const session::Session* const watcher = cell.FindSession(session);
  if (watcher == nullptr) return;
  const bool is_new_node = before == NodeFacts();
  if (is_new_node) return;
  const lock::Node* const node = cell.tree().Find(change.instance);
  const bool by_own_session = entry.command.session() == session.value();
  const bool is_denied = AclChecker::HasLostRead(cell, session, change.instance);
  for (const auto& [id, handle] : watcher->handles()) {
    if (handle.instance != change.instance) continue;
    // A handle learns of its own change from the reply [D-23]. A batch may use any handle of its session.
    if (by_own_session && (entry.command.handle() == id.value() || entry.command.kind() == v1::BATCH)) continue;
    const auto owe_if_watched = [&, id = id, watched = handle.events](v1::EventKind kind, uint64_t number) {
      if ((watched & kind) == 0) return;
      // Instead of the event, a handle without the right has to learn that its subscription has ended.
      if (is_denied) return owed_.push_back({entry.at, session, id, v1::EVENT_DENIED, 0});
      Owe(entry, {entry.at, session, id, kind, number});
    };
    if (node == nullptr) {
      owe_if_watched(v1::EVENT_HANDLE_INVALID, 0);
      continue;
    }
    if (after.contents != before.contents) owe_if_watched(v1::EVENT_CONTENTS, after.contents);
    if (after.children != before.children) owe_if_watched(v1::EVENT_CHILDREN, after.children.value());
    const bool granted = after.lock != before.lock;
    if (granted && node->lock.HoldOf({session, id}) == nullptr) owe_if_watched(v1::EVENT_LOCK_ACQUIRED, after.lock.value());
    // One entry may release the lock and grant it to a waiter, which leaves the number of holders unchanged.
    const size_t holders_without_release = before.holders + (granted ? 1 : 0);
    if (after.holders < holders_without_release) owe_if_watched(v1::EVENT_LOCK_RELEASED, cell.last().value());
  }
}

void EventDeadlineChecker::FollowEvents(const ProcessStep& step) {
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kMasterFailedOver || event.kind == CoreEvent::kEventsLost) events_lost_at_ = step.at;
    if (event.kind != CoreEvent::kLockAcquired && event.kind != CoreEvent::kLockReleased) continue;
    const v1::EventKind kind = event.kind == CoreEvent::kLockAcquired ? v1::EVENT_LOCK_ACQUIRED : v1::EVENT_LOCK_RELEASED;
    lock_events_told_[{client::AtMaster(event.handle), kind}] = event.generation.value();
  }
}

void EventDeadlineChecker::FollowRereads(const ProcessStep& step) {
  const auto* const reply = step.Received<v1::Reply>();
  if (reply != nullptr && (reply->outcome().code() == v1::OK || reply->outcome().code() == v1::STALE_HANDLE)) {
    std::erase_if(rereads_, [reply](const auto& reread) { return reread.second == reply->id(); });
  }
  step.ForEachSent<v1::Request>([this](ConnId, const v1::Request& request) {
    if (request.command().kind() == v1::GET_STAT) rereads_[request.command().handle()] = request.id();
  });
}

void EventDeadlineChecker::FollowService(const ProcessStep& step, Epoch epoch) {
  const auto* const reply = step.Received<v1::KeepAliveReply>();
  if (reply != nullptr && reply->code() == v1::OK && reply->epoch() == epoch.value()) {
    // A second copy of a reply does not show that the client's next KeepAlive has reached the master.
    const KeepAliveId answered{reply->session(), reply->nonce()};
    if (answered > last_answered_) {
      last_answered_ = answered;
      const bool was_interrupted = served_since_ == kNever || served_since_ <= last_disruption_(step.number);
      if (was_interrupted) served_since_ = step.at;
    }
  }
  const bool refused = reply != nullptr && reply->code() != v1::OK;
  if (refused || step.client->state != client::SessionState::kActive) served_since_ = kNever;
}

// Half of the margin has room for ten round trips that are not late. With quorum reads, a reply may also wait for two rounds.
Duration EventDeadlineChecker::DeliveryTimeMax() const { return settings_->margin_min / 2 + 2 * settings_->election_min; }

bool EventDeadlineChecker::IsServedSince(const ProcessStep& step, Time since) const {
  return served_since_ < since && last_disruption_(step.number) < served_since_;
}

bool EventDeadlineChecker::IsTold(const OwedEvent& owed, const client::Watch& watch) const {
  // After a loss of events, the right may have returned before the library has looked.
  if (owed.kind == v1::EVENT_DENIED) return watch.gone || events_lost_at_ >= 0;
  if (watch.gone || (watch.events & owed.kind) == 0) return true;
  if (owed.kind == v1::EVENT_HANDLE_INVALID) return false;
  if (owed.kind == v1::EVENT_CONTENTS) return watch.content_generation >= owed.number;
  if (owed.kind == v1::EVENT_CHILDREN) return watch.children_changed.value() >= owed.number;
  // The other kinds are events of the lock, which the library cannot recover by reading the node [D-22].
  if (events_lost_at_ >= owed.at) return true;
  const auto told = lock_events_told_.find({owed.handle, owed.kind});
  return told != lock_events_told_.end() && told->second >= owed.number;
}

bool EventDeadlineChecker::AwaitsReply(const OwedEvent& owed, const client::Watch& watch, const ClientRecord& record) const {
  if (rereads_.contains(owed.handle.value())) return true;
  // After a loss of events, the library's reread may wait behind the application's calls on the handle.
  const auto may_use_handle = [&watch](const auto& entry) {
    const v1::Command& command = entry.second.command;
    return command.handle() == watch.handle.value() || command.kind() == v1::BATCH;
  };
  return events_lost_at_ >= 0 && std::ranges::any_of(record.calls, may_use_handle);
}

void EventDeadlineChecker::CheckDueEvents(const ProcessStep& step, const ClientRecord& record) {
  const Time due_before = step.at - DeliveryTimeMax();
  for (; !owed_.empty() && owed_.front().at < due_before; owed_.pop_front()) {
    const OwedEvent& owed = owed_.front();
    const std::vector<client::Watch>& watches = *step.client->watches;
    const auto is_its_watch = [&owed](const client::Watch& watch) { return client::AtMaster(watch.handle) == owed.handle; };
    const auto watch = std::ranges::find_if(watches, is_its_watch);
    if (step.client->session != owed.session || watch == watches.end()) {
      step.NotJudged("event.delivery", "the handle is not open");
      continue;
    }
    if (!IsTold(owed, *watch)) {
      // The event stays at the front of the queue until it arrives, or until the client has had enough time.
      if (!IsServedSince(step, due_before) || AwaitsReply(owed, *watch, record)) return;
      const Duration waited = step.at - std::max(owed.at, served_since_);
      step.Report("event.delivery", absl::StrCat("has not had the ", v1::EventKind_Name(owed.kind), " of handle ",
                                                 watch->handle.value(), " after ", TimeText(waited), " without a disruption"));
    }
    step.Judged("event.delivery");
  }
}

void EventDeadlineChecker::AfterStep(const ProcessStep& step, const ClientRecord& record, Epoch epoch) {
  FollowEvents(step);
  FollowRereads(step);
  FollowService(step, epoch);
  if (not_raised_.has_value()) {
    step.Report("event.delivery", absl::StrCat("is owed the ", v1::EventKind_Name(not_raised_->kind), " of handle ",
                                               not_raised_->handle.value(), ", but the cell has raised none"));
    not_raised_.reset();
  }
  CheckDueEvents(step, record);
}

void EventDeadlineChecker::CheckKeptLocks(const ProcessStep& step, const ClientRecord& record, const cell::Cell& cell) {
  if (step.at < next_lock_check_) return;
  next_lock_check_ = step.at + DeliveryTimeMax() / 4;
  const Time due_before = step.at - DeliveryTimeMax();
  const std::map<KeptLock, Time> wanted_before = std::exchange(wanted_since_, {});
  for (const auto& [id, owned] : record.handles) {
    if (owned.holds || owned.poisoned) continue;
    const lock::Node* const node = cell.tree().Find(owned.instance);
    if (node == nullptr) continue;
    const HandleId handle = client::AtMaster(HandleId(id));
    const auto* const hold = node->lock.HoldOf({record.session, handle});
    if (hold == nullptr || node->lock.waiters().empty()) continue;
    // The liveness checkers judge how long a request may take.
    const auto is_on_handle = [id = id](const client::CallView& call) { return call.command->handle() == id; };
    if (std::ranges::any_of(step.client->ListCalls(), is_on_handle)) continue;

    const KeptLock kept{handle, hold->generation};
    const auto known = wanted_before.find(kept);
    const Time since = known == wanted_before.end() ? step.at : known->second;
    wanted_since_[kept] = since;
    step.Judged("event.delivery");
    if (since < due_before && IsServedSince(step, due_before)) {
      step.Report("event.delivery", "keeps the released lock of " + owned.path + ", although another handle waits for it");
    }
  }
}

}  // namespace bramah::sim
