#include "bramah/internal/client/calls/holding.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// What a refused or unanswered Acquire means.
absl::Status NotAcquired(const OpenHandle& handle, const absl::Status& status) {
  const std::string word = Explain(status).word;
  const bool late = word == "timed_out";
  if (late && handle.link->state() != SessionState::kActive) return handle.link->Silence();
  if (!late && word != "lock_conflict") return status;
  const std::optional<GlobalName> name = ParseGlobalName(handle.name);
  if (name.has_value() && handle.link->Holds(name->path)) {
    return StatusWith(absl::StatusCode::kDeadlineExceeded, late ? "lock_timeout" : word,
                      absl::StrCat(handle.name, " is locked by this session itself"),
                      "release that lock first, or pass it to the code that needs it");
  }
  return late ? NotGrantedInTime(handle.name) : status;
}

// Who expects to be alone must not find others beside it, and who counts on so many must not wait for ever.
absl::Status OtherPermits(const std::string& name, uint32_t permits) {
  return StatusWith(absl::StatusCode::kFailedPrecondition, "other_permits",
                    absl::StrCat("the lock on ", name, " was created with ", permits, permits == 1 ? " permit" : " permits"),
                    absl::StrCat("set `permits` to ", permits, permits == 1 ? ", or use another name" : ""));
}

absl::Status JudgeAcquire(const OpenHandle& handle, bool owns_handle, const LockOptions& options) {
  for (const uint32_t asked : {options.permits, handle.asked_permits}) {
    if (asked != 0 && asked != handle.permits) return OtherPermits(handle.name, handle.permits);
  }
  if (owns_handle) return absl::OkStatus();
  if (std::min(DurationOf(options.lock_delay), kLockDelayMax) > handle.lock_delay) {
    return BadOption("the handle was opened with a shorter lock-delay", "set `lock_delay` in OpenOptions");
  }
  if (options.ephemeral && !handle.ephemeral) return BadOption("the handle's node is permanent", "set `lifetime` in OpenOptions");
  return JudgeLockDelay(options.lock_delay);
}

// A removal of the file by another session ends the belief, even if that removal then fails. The cell would keep the lock for as
// long as the program keeps its Lock, so it is given back when the time for which it was certain has passed, and its lock-delay.
void GiveBackIfRevoked(const std::shared_ptr<Holding>& holding) {
  holding->handle->link->ListenForDrop(holding->handle->id, [weak = std::weak_ptr(holding)] {
    const std::shared_ptr<Holding> dropped = weak.lock();
    if (dropped == nullptr || dropped->released) return;
    const SessionStatus status = dropped->handle->link->status();
    const Duration certain = status.state == SessionState::kActive ? DurationOf(status.left) : 0;
    dropped->handle->link->After(certain + dropped->handle->lock_delay, [weak] {
      if (const std::shared_ptr<Holding> left = weak.lock()) left->GiveBack();
    });
  });
}

}  // namespace

void Holding::GiveBack() {
  const bool was_released = released.exchange(true);
  if (was_released) return;
  handle->waits = false;
  if (owns_handle) {
    handle->Close();
  } else {
    handle->link->Tell(CommandOf(v1::RELEASE, handle->id));
  }
  handle->locks = false;
}

void Holding::Lose() {
  lost = true;  // This comes first, so that nobody is told of a later end of the lease than the one that is read below.
  Time unset = kNever;
  certain_until.compare_exchange_strong(unset, handle->link->CertainUntil());
}

void Holding::Abandon() {
  Lose();
  const bool was_released = released.exchange(true);
  if (was_released) return;
  handle->link->AfterCertainty(certain_until, [handle = handle, owns_handle = owns_handle] {
    handle->link->Tell(CommandOf(v1::POISON, handle->id));
    if (owns_handle) handle->Close();
    handle->locks = false;
  });
}

void AskAsHolder(const std::shared_ptr<Holding>& holding, v1::Command command, Deadline until, SessionLink::Answered answered) {
  const OpenHandle& handle = *holding->handle;
  if (holding->over()) return answered(StatusOf(v1::LOCK_NOT_HELD, handle.name));
  command.set_handle(handle.id);
  ++holding->calls;
  // A call must not keep the handle open: whoever gets its result may expect that dropping the handle closes it at once.
  handle.link->Ask(command, handle.name, until,
                   [weak = std::weak_ptr(holding), answered = std::move(answered)](const auto& outcome) {
                     if (const std::shared_ptr<Holding> left = weak.lock()) --left->calls;
                     answered(outcome);
                   });
}

void FetchSequencer(const std::shared_ptr<Holding>& holding, Deadline until,
                    const std::function<void(const absl::StatusOr<std::string>&)>& fetched) {
  const OpenHandle& handle = *holding->handle;
  if (holding->has_sequencer && !holding->over() && handle.link->CertainFor(handle.id) > 0) return fetched(holding->sequencer);
  AskAsHolder(holding, CommandOf(v1::GET_SEQUENCER), until, [weak = std::weak_ptr(holding), fetched](const OutcomeView& outcome) {
    if (!outcome.ok()) return fetched(outcome.status());
    if (outcome->sequencer().empty()) return fetched(MalformedSequencer(""));  // The cell would check nothing.
    if (const std::shared_ptr<Holding> left = weak.lock(); left != nullptr && !left->has_sequencer) {
      left->sequencer = outcome->sequencer();
      left->has_sequencer = true;
    }
    fetched(outcome->sequencer());
  });
}

absl::Status NotGrantedInTime(const std::string& name) {
  return StatusWith(absl::StatusCode::kDeadlineExceeded, "lock_timeout",
                    absl::StrCat("the lock on ", name, " was not granted in time"),
                    "allow more time, or see who holds it with 'bramah locks list'");
}

absl::Status JudgeLockDelay(absl::Duration lock_delay) {
  return lock_delay < absl::ZeroDuration() ? BadOption("the lock-delay is negative", "set it to zero or more") : absl::OkStatus();
}

void AcquireOn(const std::shared_ptr<OpenHandle>& handle, bool owns_handle, const LockOptions& options, Deadline until,
               const Pending<Lock>::Promise& promise) {
  if (const absl::Status status = JudgeAcquire(*handle, owns_handle, options); !status.ok()) {
    if (owns_handle) handle->Close();
    return promise.Set(status);
  }
  const bool was_locking = handle->locks.exchange(true);
  if (was_locking) {
    return promise.Set(StatusWith(absl::StatusCode::kFailedPrecondition, "",
                                  absl::StrCat("this handle on ", handle->name, " already holds or awaits the lock"),
                                  "open another handle to acquire it again"));
  }
  const auto holding = std::make_shared<Holding>(handle, owns_handle);
  v1::Command acquire = CommandOf(v1::ACQUIRE, handle->id);
  acquire.set_mode(options.shared ? v1::SHARED : v1::EXCLUSIVE);
  acquire.set_try_only(options.timeout == absl::ZeroDuration());
  handle->waits = true;
  promise.OnCancel([holding] { holding->GiveBack(); });
  handle->link->Ask(acquire, handle->name, until, [holding, promise](const OutcomeView& outcome) {
    if (!outcome.ok()) {
      holding->GiveBack();  // first: whoever hears of this may ask again at once
      return promise.Set(NotAcquired(*holding->handle, outcome.status()));
    }
    if (!holding->released) {
      const bool was_waiting = holding->handle->waits.exchange(false);
      if (!was_waiting) return promise.Set(StatusOf(v1::CANCELLED, holding->handle->name));
    }
    holding->fence = outcome->lock_generation();
    holding->permit = outcome->permit();
    holding->sequencer = outcome->sequencer();
    holding->has_sequencer = !holding->sequencer.empty();
    if (!holding->released) GiveBackIfRevoked(holding);
    promise.Set(Internal::MakeLock(holding));
  });
}

Pending<Lock> AcquireAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const LockOptions& options) {
  v1::Command open = CommandOf(v1::OPEN);
  absl::Status status = Prepare(link, path, &open);
  status.Update(JudgeLockDelay(options.lock_delay));
  if (!status.ok()) return Failed<Lock>(link, status);
  open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | (options.ephemeral ? v1::OPEN_EPHEMERAL : 0));
  open.set_lock_delay_ns(DurationOf(options.lock_delay));
  open.set_permits(std::max(options.permits, 1U));
  open.set_mode(options.shared ? v1::SHARED : v1::EXCLUSIVE);
  const Deadline until = link->UntilLock(options.timeout);
  const auto promise = PromiseOf<Lock>(link);
  OpenNode(link, open, std::string(path), options.parents ? kPathDepthMax : 0, until,
           [options, until, promise](const auto& opened) {
             if (!opened.ok()) return promise.Set(opened.status());
             if (!promise.done()) AcquireOn(*opened, /*owns_handle=*/true, options, until, promise);
           });
  return Pending<Lock>(promise);
}

}  // namespace bramah
