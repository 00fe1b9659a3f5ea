// What the calls of the library have in common: from a path and a command to a Pending result.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_ASKING_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_ASKING_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/session_link.h"
#include "bramah/pending.h"
#include "core/api/command_kinds.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// absl::InfiniteDuration() is kNever.
Duration DurationOf(absl::Duration duration);

// 16 hexadecimal digits; empty for 0.
std::string IdText(uint64_t id);

v1::Command CommandOf(v1::CommandKind kind, uint64_t handle = 0);

// Puts the path within the cell into `command`; `name` is the whole one, "/ls/demo/a". kInvalidArgument if that is none, or one
// of another cell; kFailedPrecondition if there is no session.
absl::Status Prepare(const std::shared_ptr<SessionLink>& link, std::string_view name, v1::Command* command);

// Of an object that was moved away or given up.
absl::Status NothingLeft();

// kInvalidArgument.
absl::Status BadOption(std::string_view cause, std::string_view remedy);

// For a call of the session, which may be null.
template <class T>
typename Pending<T>::Promise PromiseOf(const std::shared_ptr<SessionLink>& link) {
  return typename Pending<T>::Promise(link == nullptr || link->loop()->inherited() ? nullptr : link->threads());
}

template <class T>
Pending<T> Failed(const std::shared_ptr<SessionLink>& link, const absl::Status& status) {
  const auto promise = PromiseOf<T>(link);
  promise.Set(status);
  return Pending<T>(promise);
}

// Sets `promise` to `read(outcome)`, if that is OK and the call was not cancelled.
template <class Promise, class Read>
auto Keeping(const Promise& promise, Read read) {
  return [promise = promise, read](const OutcomeView& outcome) {
    if (!outcome.ok()) return promise.Set(outcome.status());
    if (!promise.done()) promise.Set(read(*outcome));  // which may write to the caller's memory
  };
}

// The result is `read(outcome)`, if that is OK.
template <class T, class Read>
Pending<T> Ask(const std::shared_ptr<SessionLink>& link, v1::Command&& command, const std::string& name, Read read) {
  if (link == nullptr) return Failed<T>(link, NothingLeft());
  const auto promise = PromiseOf<T>(link);
  link->Ask(command, name, link->Until(), Keeping(promise, read));
  return Pending<T>(promise);
}

// Lets the calls start that wait for `turn`.
void EndTurn(const std::shared_ptr<SessionLink>& link, const CallOrder::Turn& turn);

// `next`, after the end of `turn`.
template <class Next>
auto Ending(const std::shared_ptr<SessionLink>& link, const CallOrder::Turn& turn, Next next) {
  return [link = link, turn = turn, next = std::move(next)](auto&& result) {
    EndTurn(link, turn);
    next(std::forward<decltype(result)>(result));
  };
}

// Calls `start(turn, arguments...)` when the session's earlier calls on `paths` allow it. `start` sees to it that the turn ends.
// `start` is not called if the call of `promise` is cancelled, or the session closed, while that call waits. Only a call that
// waits copies `arguments`.
template <class Promise, class Start, class... Arguments>
void InTurn(const std::shared_ptr<SessionLink>& link, CallOrder::Paths paths, CallOrder::Access access, const Promise& promise,
            Start&& start, const Arguments&... arguments) {
  const CallOrder::Turn turn = link->loop()->inherited() ? nullptr : link->order().Enter(paths, access);
  if (CallOrder::IsDue(turn)) return start(turn, arguments...);
  const CallOrder::Start later = [link, turn, promise, start = std::forward<Start>(start), arguments...]() mutable {
    if (link->closed()) promise.Set(StatusOf(v1::CANCELLED, "the call"));
    if (promise.done()) return EndTurn(link, turn);
    start(turn, arguments...);
  };
  if (!link->order().Defer(turn, later)) link->Run(later);
}

// Passes the result of `call` to `step` on the library's thread, and never within this function. Use it if the caller's thread
// starts a call whose concurrent requests share state: if the result is ready, Pending::Then runs its callback on that thread,
// which races with the other responses. A session that has no thread gives only errors, and those are passed at once.
template <class T>
void Continue(const std::shared_ptr<SessionLink>& link, const Pending<T>& call, typename Pending<T>::Callback step) {
  const bool has_thread = link != nullptr && !link->loop()->inherited();
  call.Via(has_thread ? link->threads()->library : nullptr).Then(std::move(step));
}

// For what has no result but that it was done.
inline absl::Status Done(const v1::Outcome&) { return absl::OkStatus(); }

// Waits for what `begin` begins, unless that would never end here.
template <class Begin>
auto Wait(const Begin& begin) -> typename decltype(begin())::Result {
  if (OnLibraryThread()) return WouldBlockItself();
  return begin().Get();
}

// The result of a read of `name`, if the cache can give it on this thread.
template <class T>
std::optional<absl::StatusOr<T>> Peek(const SessionLink& link, const client::CacheQuery& query, std::string_view name,
                                      T (*read)(const v1::Outcome&)) {
  std::optional<absl::StatusOr<T>> result;
  link.PeekCache(query, [&](const v1::Outcome& cached) {
    if (cached.code() == v1::OK) {
      result.emplace(read(cached));
    } else {
      result.emplace(StatusOf(cached.code(), name, ActOf(query.kind)));
    }
  });
  return result;
}

// Like Wait, but a result of Peek comes first. The library's thread is refused in both cases, so that the mistake always shows.
template <class Result, class Begin>
Result WaitUnless(std::optional<Result> peeked, const Begin& begin) {
  if (peeked.has_value() && !OnLibraryThread()) return *std::move(peeked);
  return Wait(begin);
}

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_ASKING_H_
