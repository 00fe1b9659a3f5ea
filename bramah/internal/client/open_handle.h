// OpenHandle: a file or directory that is open in a cell, for as long as anybody here needs it. Holding: the lock of one.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_OPEN_HANDLE_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_OPEN_HANDLE_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

struct OpenHandle {
  OpenHandle(std::shared_ptr<SessionLink> session, std::string path, const v1::Outcome& opened)
      : link(std::move(session)), name(std::move(path)), id(opened.handle()), generation(opened.content_generation()),
        instance(opened.instance()) {}
  OpenHandle(const OpenHandle&) = delete;
  ~OpenHandle() {
    link->Run([link = link, id = id] { link->Listen(id, nullptr); });
    link->Tell(CommandOf(v1::CLOSE, id));
  }

  const std::shared_ptr<SessionLink> link;
  const std::string name;  // the whole path
  const uint64_t id;
  const uint64_t generation;  // when it was opened
  const uint64_t instance;
  std::atomic<bool> locks = false;  // there is a Holding
};

struct Holding {
  explicit Holding(std::shared_ptr<OpenHandle> open) : handle(std::move(open)) {}
  Holding(const Holding&) = delete;
  ~Holding() { GiveBack(); }
  // Once. An answer that is just being told may need this object a little longer than the program.
  void GiveBack() {
    if (released.exchange(true)) return;
    // Who closes the handle gives up its lock.
    if (handle.use_count() > 1) handle->link->Tell(CommandOf(v1::RELEASE, handle->id));
    handle->locks = false;
  }

  const std::shared_ptr<OpenHandle> handle;
  uint64_t fence = 0;
  uint32_t permit = 0;
  std::atomic<bool> released = false;  // or to be
};

// Goes on with `next(handle, outcome)` when what `open` names is open; else `promise` is told why not. On the library's thread.
template <class Promise, class Next>
void OpenThen(const std::shared_ptr<SessionLink>& link, v1::Command&& open, const std::string& name, Time until,
              const Promise& promise, const Next& next) {
  link->Ask(std::move(open), name, until, [link, name, promise, next](const absl::StatusOr<v1::Outcome>& opened) {
    if (!opened.ok()) return promise.Set(opened.status());
    next(std::make_shared<OpenHandle>(link, name, *opened), *opened);
  });
}

// The result is what `read` makes of the answer to `question`, about what `name` names.
template <class T, class Read>
Pending<T> AskOpened(const std::shared_ptr<SessionLink>& link, v1::CommandKind question, std::string_view name, Read read) {
  v1::Command open = CommandOf(v1::OPEN);
  const absl::Status status = Prepare(link, name, &open);
  if (!status.ok()) return Failed<T>(status);
  const typename Pending<T>::Promise promise;
  const Time until = link->Until();
  OpenThen(link, std::move(open), std::string(name), until, promise, [=](const std::shared_ptr<OpenHandle>& handle, const v1::Outcome&) {
    handle->link->Ask(CommandOf(question, handle->id), handle->name, until,
                      [promise, read, handle](const absl::StatusOr<v1::Outcome>& answer) {
                        handle->link->Keep(handle);
                        answer.ok() ? promise.Set(read(*answer)) : promise.Set(answer.status());
                      });
  });
  return Pending<T>(promise);
}

// Acquires the lock of `handle`. REQUIRES: `permits` is what it was opened with; 0: any number.
void AcquireOn(const std::shared_ptr<OpenHandle>& handle, const LockOptions& options, Time until, const Pending<Lock>::Promise& promise);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_OPEN_HANDLE_H_
