#include "absl/strings/str_cat.h"
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/open_handle.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah {

Lock::Lock(std::shared_ptr<Holding> holding) : holding_(std::move(holding)) {}
Lock::Lock(Lock&&) noexcept = default;
Lock& Lock::operator=(Lock&& other) noexcept {
  std::swap(holding_, other.holding_);
  return *this;
}
Lock::~Lock() {
  if (holding_ != nullptr) holding_->GiveBack();
}

bool Lock::held() const { return certain_for() > absl::ZeroDuration(); }
absl::Duration Lock::certain_for() const {
  if (holding_ == nullptr || holding_->released) return absl::ZeroDuration();
  return absl::Nanoseconds(holding_->handle->link->CertainFor(holding_->handle->id));
}
uint64_t Lock::fence() const { return holding_ == nullptr ? 0 : holding_->fence; }
uint32_t Lock::permit() const { return holding_ == nullptr ? 0 : holding_->permit; }

void Lock::WarnBefore(absl::Duration before, std::function<void()> tell) {
  if (holding_ == nullptr) return;
  holding_->handle->link->Warn(holding_->handle->id, DurationOf(before),
                               [weak = std::weak_ptr<Holding>(holding_), tell = std::move(tell)] {
                                 const std::shared_ptr<Holding> holding = weak.lock();
                                 if (holding != nullptr && !holding->released) tell();
                               });
}

absl::Status Lock::Write(std::string_view contents) {
  return Wait([&] { return WriteAsync(contents); });
}

Pending<void> Lock::WriteAsync(std::string_view contents) {
  if (holding_ == nullptr) return Failed<void>(NothingLeft());
  if (holding_->released) return Failed<void>(StatusOf(v1::LOCK_NOT_HELD, holding_->handle->name));
  v1::Command write = CommandOf(v1::SET_CONTENTS, holding_->handle->id);
  write.set_contents(std::string(contents));
  return Ask<void>(holding_->handle->link, std::move(write), holding_->handle->name, Done);
}

absl::StatusOr<std::string> Lock::Sequencer() {
  return Wait([this] { return SequencerAsync(); });
}

Pending<std::string> Lock::SequencerAsync() {
  if (holding_ == nullptr) return Failed<std::string>(NothingLeft());
  return Ask<std::string>(holding_->handle->link, CommandOf(v1::GET_SEQUENCER, holding_->handle->id), holding_->handle->name,
                          [](const v1::Outcome& outcome) { return outcome.sequencer(); });
}

absl::Status Lock::Release() {
  return Wait([this] { return ReleaseAsync(); });
}

Pending<void> Lock::ReleaseAsync() {
  if (holding_ == nullptr) return Failed<void>(NothingLeft());
  const std::shared_ptr<OpenHandle>& handle = holding_->handle;
  if (holding_->released.exchange(true)) return Failed<void>(StatusOf(v1::LOCK_NOT_HELD, handle->name));
  Pending<void> released = Ask<void>(handle->link, CommandOf(v1::RELEASE, handle->id), handle->name, Done);
  handle->locks = false;
  return released;
}

// ---------------------------------------------------------------------------------------------------------------- acquiring

namespace {

absl::Status WaitedInVain(const OpenHandle& handle) {
  if (handle.link->state() != SessionState::kActive) return handle.link->Silence();
  return StatusWith(absl::StatusCode::kDeadlineExceeded, "lock_timeout",
                    absl::StrCat(handle.name, " is locked by another session and was not freed in time"),
                    "allow more time, or wait for ever");
}

// Who expects to be alone must not find others beside it, and who counts on so many must not wait for ever.
absl::Status OtherPermits(const std::string& name, uint32_t permits) {
  return StatusWith(absl::StatusCode::kFailedPrecondition, "other_permits",
                    absl::StrCat("the lock on ", name, " was made with ", permits, permits == 1 ? " permit" : " permits"),
                    absl::StrCat("set `permits` to ", permits, permits == 1 ? ", or use another name" : ""));
}

}  // namespace

void AcquireOn(const std::shared_ptr<OpenHandle>& handle, const LockOptions& options, Time until, const Pending<Lock>::Promise& promise) {
  if (handle->locks.exchange(true)) {
    return promise.Set(absl::FailedPreconditionError(
        absl::StrCat("this handle on ", handle->name, " has its lock, or waits for it; open another one for a second")));
  }
  const auto holding = std::make_shared<Holding>(handle);
  v1::Command acquire = CommandOf(v1::ACQUIRE, handle->id);
  acquire.set_mode(options.shared ? v1::SHARED : v1::EXCLUSIVE);
  acquire.set_try_only(options.timeout == absl::ZeroDuration());
  handle->link->Ask(acquire, handle->name, until, [holding, promise](const absl::StatusOr<v1::Outcome>& outcome) {
    if (!outcome.ok()) {
      return promise.Set(Explain(outcome.status()).word == "timed_out" ? WaitedInVain(*holding->handle) : outcome.status());
    }
    holding->fence = outcome->lock_generation();
    holding->permit = outcome->permit();
    promise.Set(Internal::MakeLock(holding));
  });
}

absl::StatusOr<Lock> Session::Acquire(std::string_view path, const LockOptions& options) {
  return Wait([&] { return AcquireAsync(path, options); });
}

Pending<Lock> Session::AcquireAsync(std::string_view path, const LockOptions& options) {
  v1::Command open = CommandOf(v1::OPEN);
  if (const absl::Status status = Prepare(link_, path, &open); !status.ok()) return Failed<Lock>(status);
  open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
  open.set_lock_delay_ns(DurationOf(options.lock_delay));
  open.set_permits(options.permits);
  const Time until = link_->UntilLock(options.timeout);
  const Pending<Lock>::Promise promise;
  OpenThen(link_, std::move(open), std::string(path), until, promise,
           [options, until, promise](const std::shared_ptr<OpenHandle>& handle, const v1::Outcome& opened) {
             if (opened.permits() == options.permits) return AcquireOn(handle, options, until, promise);
             promise.Set(OtherPermits(handle->name, opened.permits()));
           });
  return Pending<Lock>(promise);
}

}  // namespace bramah
