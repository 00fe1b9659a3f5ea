// What the calls of the library have in common: from a path and a command to a Pending result.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_ASKING_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_ASKING_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "bramah/internal/client/session_link.h"
#include "bramah/pending.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// absl::InfiniteDuration() is kNever.
Duration DurationOf(absl::Duration duration);

v1::Command CommandOf(v1::CommandKind kind, uint64_t handle = 0);

// Puts the path within the cell into `command`; `name` is the whole one, "/ls/demo/a". kInvalidArgument if that is none.
absl::Status PathWithin(std::string_view name, v1::Command* command);
// The same, and kFailedPrecondition if there is no session.
absl::Status Prepare(const std::shared_ptr<SessionLink>& link, std::string_view name, v1::Command* command);

// Of an object that was moved away or given up.
absl::Status NothingLeft();

template <class T>
Pending<T> Failed(const absl::Status& status) {
  const typename Pending<T>::Promise promise;
  promise.Set(status);
  return Pending<T>(promise);
}

// The result is `read(outcome)`, if that is OK.
template <class T, class Read>
Pending<T> Ask(const std::shared_ptr<SessionLink>& link, v1::Command&& command, const std::string& name, Read read) {
  if (link == nullptr) return Failed<T>(NothingLeft());
  const typename Pending<T>::Promise promise;
  link->Ask(std::move(command), name, link->Until(), [promise, read](const absl::StatusOr<v1::Outcome>& outcome) {
    outcome.ok() ? promise.Set(read(*outcome)) : promise.Set(outcome.status());
  });
  return Pending<T>(promise);
}

// The same of what is at `name`, a whole path.
template <class T, class Read>
Pending<T> AskAt(const std::shared_ptr<SessionLink>& link, v1::Command command, std::string_view name, Read read) {
  const absl::Status status = Prepare(link, name, &command);
  return status.ok() ? Ask<T>(link, std::move(command), std::string(name), read) : Failed<T>(status);
}

// For what has no result but that it was done.
inline absl::Status Done(const v1::Outcome&) { return absl::OkStatus(); }

// Waits for what `begin` begins, unless that would never end here.
template <class Begin>
auto Wait(const Begin& begin) -> typename decltype(begin())::Result {
  if (OnLibraryThread()) return WouldBlockItself();
  return begin().Get();
}

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_ASKING_H_
