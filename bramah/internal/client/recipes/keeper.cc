#include "bramah/internal/client/recipes/keeper.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "bramah/explanation.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/base/problem.h"

namespace bramah {
namespace {

constexpr Duration kShortestPause = 50 * kMillisecond;
constexpr Duration kLongestPause = 10 * kSecond;
constexpr char kKeeperGone[] = "the SessionKeeper was destroyed; start another";

// Doubles while tries are short, and begins anew after one that has lasted.
Duration NextPause(Duration before, Duration lasted) {
  return lasted > std::max(before, kSecond) ? kShortestPause : std::clamp(2 * before, kShortestPause, kLongestPause);
}

absl::Status NoSession(const std::string& why) {
  const Problem parts = Problem::FromLine(why);
  return StatusWith(absl::StatusCode::kUnavailable, "unavailable", parts.cause, parts.remedy);
}

template <class Map>
std::vector<uint64_t> KeysOf(const Map& map) {
  std::vector<uint64_t> keys;
  keys.reserve(map.size());
  for (const auto& entry : map) keys.push_back(entry.first);
  return keys;
}

}  // namespace

Keeper::Keeper(std::shared_ptr<Loop> loop, Opening opening)
    : loop_(std::move(loop)),
      threads_(ThreadsOf(loop_, opening.link.executor)),
      timeout_(opening.link.timeout),
      opening_(std::move(opening)),
      record_(loop_->RecordOf(opening_.link.client)) {}

// ------------------------------------------------------------------------------------------------------------------ sessions

void Keeper::Start() {
  loop_->Post([self = shared_from_this()] {
    self->alarm_ = self->loop_->MakeAlarm();
    self->Open();
  });
}

void Keeper::Open() {
  if (stopped_) return;
  opened_at_ = loop_->Now();
  opens_ = OpenSession(loop_, opening_).Via(nullptr);
  opens_->Then([self = shared_from_this()](absl::StatusOr<Session> opened) { self->OnOpened(std::move(opened)); });
}

void Keeper::OpenLater() {
  if (stopped_) return;
  pause_ = NextPause(pause_, loop_->Now() - opened_at_);
  alarm_->Set(loop_->Now() + pause_, [weak = weak_from_this()] {
    if (const std::shared_ptr<Keeper> self = weak.lock()) self->Open();
  });
}

void Keeper::OnOpened(absl::StatusOr<Session> opened) {
  opens_.reset();
  if (stopped_) return;
  unopened_ = !opened.ok();
  if (!opened.ok()) {
    if (Explain(opened.status()).word == "takeover_refused") opening_.command.clear_takes_over();
    const std::string why(opened.status().message());
    const bool known = why == why_;
    {
      const std::lock_guard lock(mutex_);
      why_ = why;
    }
    if (known) return OpenLater();
    TellListeners(status());
    for (const auto& [number, task] : tasks_) {
      if (task.unopened != nullptr) task.unopened(NoSession(why));
    }
    return OpenLater();
  }
  link_ = Internal::LinkOf(*opened);
  // The next session begins only when this one has ended here, so nobody relies on it then.
  TakeOver(link_->token(), /*former_is_gone=*/true, opening_.command);
  const auto session = std::make_shared<Session>(*std::move(opened));
  {
    const std::lock_guard lock(mutex_);
    session_ = session;
  }
  state_listener_ =
      std::shared_ptr(link_)->ListenToState([self = shared_from_this()](const SessionStatus& now) { self->OnState(now); });
  for (const auto& [number, waiter] : std::exchange(waiters_, {})) waiter.promise.Set(session);
  for (const uint64_t number : KeysOf(tasks_)) Begin(number);
}

void Keeper::OnState(const SessionStatus& status) {
  if (status.state != SessionState::kEnded) return TellListeners(status);
  End(Drop(Problem::FromLine(status.why).cause + "; wait for the next session"));
  OpenLater();
}

Pending<void> Keeper::End(const std::shared_ptr<Session>& session) {
  if (session == nullptr) return Failed<void>(nullptr, absl::OkStatus());
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(*session);
  Pending<void> ended = EndSession(link, link->UntilGone()).Via(nullptr);
  // Work may still rely on the lease of an abandoned session, so the next one must not cut that short.
  if (link->abandoned()) opening_.command.set_former_is_gone(false);
  return ended;
}

std::shared_ptr<Session> Keeper::Drop(const std::string& why) {
  const std::shared_ptr<SessionLink> link = std::exchange(link_, nullptr);
  std::shared_ptr<Session> session;
  {
    const std::lock_guard lock(mutex_);
    session.swap(session_);
    why_ = why;
  }
  if (link == nullptr) return nullptr;
  link->ForgetStateListener(state_listener_);
  for (auto& [number, task] : tasks_) {
    if (task.stop != nullptr) std::exchange(task.stop, nullptr)();
  }
  TellListeners(status());
  return session;
}

// The session ends when every callback has heard of its losses, so that no successor leads before the leader has stopped.
void Keeper::Renew() {
  loop_->Post([self = shared_from_this()] {
    if (self->link_ == nullptr) return;  // another one is on its way
    self->pause_ = 0;
    const std::shared_ptr<Session> session = self->Drop("this program has renewed its session; wait for the next session");
    const std::shared_ptr<void> all_heard(nullptr, [self, session](void* /*nothing*/) {
      self->loop_->Post([self, session] { self->End(session).Then([self](const absl::Status&) { self->OpenLater(); }); });
    });
    for (const auto& [number, task] : self->tasks_) task.callbacks->Run([all_heard] {});
  });
}

Pending<void> Keeper::Stop() {
  const Pending<void>::Promise promise;
  loop_->PostBeforeReads([self = shared_from_this(), promise] {
    self->stopped_ = true;
    self->alarm_.reset();
    if (self->opens_.has_value()) self->opens_->Cancel();
    self->End(self->Drop(kKeeperGone)).Then([promise](const absl::Status& ended) { promise.Set(ended); });
    for (const auto& [number, waiter] : std::exchange(self->waiters_, {})) waiter.promise.Set(absl::AbortedError(kKeeperGone));
    for (const auto& [number, task] : std::exchange(self->tasks_, {})) {
      if (task.ended != nullptr) task.ended();
    }
    std::exchange(self->listeners_, {}).clear();
  });
  return Pending<void>(promise);
}

std::shared_ptr<Session> Keeper::session() const {
  const std::lock_guard lock(mutex_);
  return session_;
}

SessionStatus Keeper::status() const {
  if (const std::shared_ptr<Session> present = session()) return present->status();
  const std::lock_guard lock(mutex_);
  return {.why = why_};
}

Pending<std::shared_ptr<Session>> Keeper::AwaitSession() {
  const Pending<std::shared_ptr<Session>>::Promise promise(threads_);
  loop_->Post([self = shared_from_this(), promise] {
    if (self->stopped_) return promise.Set(absl::AbortedError(kKeeperGone));
    if (self->link_ != nullptr) return promise.Set(self->session());
    const uint64_t number = ++self->last_number_;
    const Waiter& waiter = self->waiters_[number] = {promise, self->loop_->MakeAlarm()};
    promise.OnCancel([self, number] { self->waiters_.erase(number); });
    if (self->timeout_ >= kNever - self->loop_->Now()) return;
    waiter.alarm->Set(self->loop_->Now() + self->timeout_, [self, number] {
      if (const auto late = self->waiters_.extract(number)) late.mapped().promise.Set(NoSession(self->why_));
    });
  });
  return Pending<std::shared_ptr<Session>>(promise);
}

// --------------------------------------------------------------------------------------------------------------------- tasks

Subscription Keeper::Subscribe(const std::shared_ptr<Callbacks>& callbacks, std::function<void(uint64_t number)> add) {
  const auto number = std::make_shared<uint64_t>();
  loop_->Post([self = shared_from_this(), number, add = std::move(add)] {
    if (self->stopped_) return;
    *number = ++self->last_number_;
    add(*number);
  });
  const auto remove = [self = shared_from_this(), number] {
    self->listeners_.erase(*number);
    const auto task = self->tasks_.extract(*number);
    if (task && task.mapped().stop != nullptr) task.mapped().stop();
    if (task && task.mapped().ended != nullptr) task.mapped().ended();
  };
  return Internal::MakeSubscription({callbacks, [loop = loop_, remove] { loop->PostBeforeReads(remove); }});
}

Subscription Keeper::Keep(const std::shared_ptr<Callbacks>& callbacks, Attempt attempt, std::function<void()> ended,
                          std::function<void(const absl::Status&)> unopened) {
  const Task task{callbacks, std::move(attempt), std::move(ended), std::move(unopened)};
  return Subscribe(callbacks, [this, task](uint64_t number) {
    tasks_.emplace(number, task);
    const SessionStatus now = status();
    if ((unopened_ || now.state == SessionState::kJeopardy) && task.unopened != nullptr) task.unopened(NoSession(now.why));
    Begin(number);
  });
}

Subscription Keeper::Listen(const std::shared_ptr<Callbacks>& callbacks, std::function<void(const SessionStatus&)> listener) {
  return Subscribe(callbacks, [this, listener = std::move(listener)](uint64_t number) {
    listeners_[number] = listener;
    listener(status());
  });
}

// Subscriptions begin and end by posting, so no callback changes the tables meanwhile.
void Keeper::TellListeners(const SessionStatus& status) {
  for (const auto& [number, listener] : listeners_) listener(status);
}

void Keeper::Begin(uint64_t number) {
  const auto found = tasks_.find(number);
  if (found == tasks_.end() || found->second.stop != nullptr || link_ == nullptr) return;
  Task& task = found->second;
  task.stop = task.attempt(link_, [weak = weak_from_this(), number, attempts = ++task.attempts] {
    if (const std::shared_ptr<Keeper> self = weak.lock()) self->OnFailed(number, attempts);
  });
}

void Keeper::OnFailed(uint64_t number, uint64_t attempts) {
  const auto found = tasks_.find(number);
  if (found == tasks_.end() || found->second.attempts != attempts || found->second.stop == nullptr) return;
  Task& task = found->second;
  std::exchange(task.stop, nullptr)();
  task.pause = NextPause(task.pause, loop_->Now() - task.due);
  task.due = loop_->Now() + task.pause;
  link_->After(task.pause, [weak = weak_from_this(), number] {
    if (const std::shared_ptr<Keeper> self = weak.lock()) self->Begin(number);
  });
}

}  // namespace bramah
