// Holding: the lock of a handle, from the moment at which it is asked for.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_HOLDING_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_HOLDING_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "bramah/client.h"
#include "bramah/internal/client/calls/open_handle.h"

namespace bramah {

struct Holding {
  Holding(std::shared_ptr<OpenHandle> open, bool owns) : handle(std::move(open)), owns_handle(owns) {}
  Holding(const Holding&) = delete;
  ~Holding() { GiveBack(); }
  // Ends the hold or the wait; only the first call counts.
  void GiveBack();
  // The program is told that the lock is not held from now on, but it stays taken.
  void Lose();
  // Loses the lock, and gives it up with its lock-delay once the time for which it was certain has passed. Does nothing after
  // GiveBack, nor does GiveBack after this.
  void Abandon();
  bool over() const { return released || lost; }

  const std::shared_ptr<OpenHandle> handle;
  const bool owns_handle;  // it was opened for this lock alone
  const std::shared_ptr<Callbacks> warnings = handle->link->MakeCallbacks();
  uint64_t fence = 0;
  uint32_t permit = 0;
  bool leads = false;                  // its holder is told to stop before the lease ends
  std::atomic<bool> released = false;  // or to be
  std::atomic<bool> lost = false;      // the program was told so, and it never counts as held again
  std::atomic<size_t> calls = 0;       // So many calls of the holder are under way, which a Close would give up.
  std::string sequencer;               // The library's thread sets it once, before `has_sequencer`.
  std::atomic<bool> has_sequencer = false;
  std::atomic<Time> certain_until = kNever;  // The end of the lease at the first call of Lose.
};

// Asks through the handle, unless the hold is over. The handle may have another lock by then, which this one must not act for.
void AskAsHolder(const std::shared_ptr<Holding>& holding, v1::Command command, Deadline until, SessionLink::Answered answered);
// Passes the lock's sequencer to `fetched`. It asks the cell only while the lock is not certain, or if no master has told it yet.
void FetchSequencer(const std::shared_ptr<Holding>& holding, Deadline until,
                    const std::function<void(const absl::StatusOr<std::string>&)>& fetched);

// Acquires the lock of `handle`; `owns_handle` as in Holding.
void AcquireOn(const std::shared_ptr<OpenHandle>& handle, bool owns_handle, const LockOptions& options, Deadline until,
               const Pending<Lock>::Promise& promise);
// Session::AcquireAsync, for who may outlive the Session.
Pending<Lock> AcquireAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const LockOptions& options);
// The error of a wait for the lock on `name` that has timed out in a live session.
absl::Status NotGrantedInTime(const std::string& name);
// kInvalidArgument if it is negative.
absl::Status JudgeLockDelay(absl::Duration lock_delay);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_HOLDING_H_
