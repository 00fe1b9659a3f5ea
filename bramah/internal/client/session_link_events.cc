// What happens to a session, and who hears of it.
#include <algorithm>
#include <utility>

#include "bramah/internal/client/session_link.h"

namespace bramah {

// What else is believed changes only with events and answers.
void SessionLink::OnStep() {
  if (parts_->client == nullptr) return;
  const net_real::ClientView& view = parts_->client->view();
  rereading_before_step_ = rereading_since_;
  if (view.rereading != (rereading_before_step_ != kNever)) rereading_since_ = view.rereading ? loop_->Now() : kNever;
  const uint32_t refusals = view.refusal == nullptr ? 0 : view.refusal->times;
  if (view.keepalive_overdue != late_ || view.reason != reason_ || refusals != refusals_) {
    refusals_ = refusals;
    reason_ = view.reason;
    late_ = view.keepalive_overdue;
    Publish();
    if (warnings_.has_leaders()) Run(IfAlive(&SessionLink::LookAtWarnings));
  }
  // An opening may time out before the wait for a restored cell is over. The next one goes on with that wait [D-100].
  if (view.refusal != nullptr && view.refusal->code == v1::MIXED_CELLS) UpdateRecord();
  if (leaves_at_once_ && view.LeavesNothing()) return Abandon();
  const bool seeks = view.state != net_real::SessionState::kActive && !asked_.empty();
  if (seeks && IsHopeless(sought_, view)) Run([link = shared_from_this()] { link->GiveUp(true); });
}

// Who hears may listen to something else then, or end other listeners.
void SessionLink::OnEvent(const CoreEvent& event) {
  if (event.kind == CoreEvent::kCacheHit) return;
  if (event.kind == CoreEvent::kSessionActive || event.kind == CoreEvent::kSessionSafe) UpdateRecord();
  Publish();
  if (event.kind == CoreEvent::kLockDropped) warnings_.Dropped(event.handle.value());
  LookAtWarnings();
  TellState();
  const auto tell = [this, &event](uint64_t handle) {
    const auto listener = listeners_.find(handle);
    if (listener != listeners_.end()) Listener(listener->second)(event);
  };
  if (event.kind == CoreEvent::kLockDropped) {
    if (const auto dropped = drop_listeners_.extract(event.handle.value())) dropped.mapped()();
    return;
  }
  const bool ended = event.kind == CoreEvent::kSessionEnded;
  if (!ended && event.kind != CoreEvent::kMasterFailedOver && event.kind != CoreEvent::kEventsLost) {
    return tell(event.handle.value());
  }
  std::vector<uint64_t> handles;
  handles.reserve(listeners_.size());
  for (const auto& [handle, listener] : listeners_) handles.push_back(handle);
  for (const uint64_t handle : handles) tell(handle);
  if (!ended) return;
  std::exchange(listeners_, {}).clear();
  std::exchange(drop_listeners_, {}).clear();
  std::exchange(parts_->alarms, {}).clear();
  StartPostponed();
}

void SessionLink::Listen(uint64_t handle, Listener listener) {
  const auto former = listeners_.extract(handle);
  if (listener != nullptr) listeners_.emplace(handle, std::move(listener));
}

uint64_t SessionLink::ListenToState(std::function<void(const SessionStatus&)> listener) {
  TellState();
  SessionStatus now = status();
  now.state = told_state_;
  const uint64_t number = ++last_state_listener_;
  if (now.state != SessionState::kEnded) state_listeners_.emplace(number, listener);
  listener(now);
  return number;
}

void SessionLink::TellState() {
  const SessionStatus now = status();
  if (told_state_ == now.state) return;
  told_state_ = now.state;
  for (const auto& [number, listener] : std::map(state_listeners_)) {
    if (state_listeners_.contains(number)) listener(now);
  }
  if (now.state == SessionState::kEnded) std::exchange(state_listeners_, {}).clear();
}

void SessionLink::After(Duration wait, std::function<void()> work) {
  if (state() == SessionState::kEnded) return;
  const uint64_t number = ++last_alarm_;
  Loop::Alarm& alarm = *(parts_->alarms[number] = loop_->MakeAlarm());
  alarm.Set(loop_->Now() + wait, [weak = weak_from_this(), number, work = std::move(work)] {
    const std::shared_ptr<SessionLink> link = weak.lock();
    if (link == nullptr) return;
    const bool was_set = link->parts_->alarms.erase(number) > 0;
    if (was_set) work();
  });
}

void SessionLink::AfterCertainty(Time until, std::function<void()> give_up) {
  if (until <= loop_->Now()) return give_up();
  ++certainties_;
  Run([link = shared_from_this(), until, give_up = std::move(give_up)] {
    link->After(std::max<Duration>(until - link->loop_->Now(), 0), [self = link.get(), give_up] {
      give_up();
      --self->certainties_;
    });
  });
}

void SessionLink::Warn(uint64_t handle, Duration before, std::function<void()> tell, bool leads) {
  Run([link = shared_from_this(), handle, before, tell = std::move(tell), leads] {
    link->warnings_.Add({handle, link->CertainFor(handle) == 0 ? kNever : std::max<Duration>(before, 0), tell, leads});
    link->LookAtWarnings();
  });
}

void SessionLink::LookAtWarnings() {
  std::unique_lock lock(*mutex_);
  const Duration left = LeaseLeft();
  const Duration to_leaders = NoticeToLeaders();
  lock.unlock();
  const std::vector<LockWarnings::Warning> due = warnings_.TakeDue(left, left <= to_leaders);
  if (const std::optional<Duration> longest = warnings_.LongestNotice()) {
    const Duration notice = warnings_.has_leaders() ? std::max(*longest, to_leaders) : *longest;
    parts_->warn_alarm->Set(loop_->Now() + left - notice, IfAlive(&SessionLink::LookAtWarnings));
  }
  for (const LockWarnings::Warning& warning : due) warning.tell();
}

}  // namespace bramah
