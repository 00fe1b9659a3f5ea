// Lock: what a program does with a lock that it has.
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah {
namespace {

// In jeopardy the library itself answers a Close. A read of the path then waits until the cell has applied it [D-84].
void CloseAndConfirm(const std::shared_ptr<OpenHandle>& handle, Deadline until, const Pending<void>::Promise& promise) {
  handle->closed = true;
  handle->link->Ask(CommandOf(v1::CLOSE, handle->id), handle->name, until, [=](const OutcomeView& closed) {
    if (!closed.ok() || handle->link->state() == SessionState::kActive) return promise.Set(closed.status());
    v1::Command read = CommandOf(v1::GET_STAT_AT);
    if (const absl::Status status = Prepare(handle->link, handle->name, &read); !status.ok()) return promise.Set(status);
    handle->link->AskRaw(read, handle->name, until, [handle, promise](const OutcomeView& heard) {
      if (!heard.ok()) return promise.Set(heard.status());
      const v1::Code code = heard->code();
      const bool responded =
          code == v1::NOT_FOUND || code == v1::NOT_A_DIRECTORY || code == v1::PERMISSION_DENIED || code == v1::UNSUPPORTED;
      promise.Set(StatusOf(responded ? v1::OK : code, handle->name));
    });
  });
}

}  // namespace

Lock::Lock(std::shared_ptr<Holding> holding) : holding_(std::move(holding)) {}
Lock::Lock(Lock&&) noexcept = default;
Lock& Lock::operator=(Lock&& other) noexcept {
  const Lock former(std::exchange(holding_, std::exchange(other.holding_, nullptr)));
  return *this;
}
Lock::~Lock() {
  if (holding_ == nullptr) return;
  holding_->warnings->Close();
  holding_->GiveBack();
}

bool Lock::held() const { return certain_for() > absl::ZeroDuration(); }
absl::Duration Lock::certain_for() const {
  if (holding_ == nullptr || holding_->over()) return absl::ZeroDuration();
  return absl::Nanoseconds(holding_->handle->link->CertainFor(holding_->handle->id, holding_->leads));
}
uint64_t Lock::fence() const { return holding_ == nullptr ? 0 : holding_->fence; }
uint32_t Lock::permit() const { return holding_ == nullptr ? 0 : holding_->permit; }

void Lock::WarnBefore(absl::Duration before, std::function<void()> tell) {
  if (holding_ == nullptr || tell == nullptr) return;
  const auto warn = [warnings = holding_->warnings, tell = std::move(tell)] { warnings->Run(tell); };
  holding_->handle->link->Warn(holding_->handle->id, holding_->over() ? kNever : DurationOf(before), warn, holding_->leads);
}

absl::Status Lock::Write(std::string_view contents) {
  return Wait([&] { return WriteAsync(contents); });
}

Pending<void> Lock::WriteAsync(std::string_view contents) {
  if (holding_ == nullptr) return Failed<void>(nullptr, NothingLeft());
  v1::Command write = CommandOf(v1::SET_CONTENTS);
  write.set_contents(std::string(contents));
  const auto promise = PromiseOf<void>(holding_->handle->link);
  AskAsHolder(holding_, std::move(write), holding_->handle->link->Until(), Keeping(promise, Done));
  return Pending<void>(promise);
}

absl::StatusOr<std::string> Lock::Sequencer() {
  return Wait([this] { return SequencerAsync(); });
}

Pending<std::string> Lock::SequencerAsync() {
  if (holding_ == nullptr) return Failed<std::string>(nullptr, NothingLeft());
  const auto promise = PromiseOf<std::string>(holding_->handle->link);
  FetchSequencer(holding_, holding_->handle->link->Until(), [promise](const auto& sequencer) { promise.Set(sequencer); });
  return Pending<std::string>(promise);
}

absl::Status Lock::Release() {
  return Wait([this] { return ReleaseAsync(); });
}

Pending<void> Lock::ReleaseAsync() {
  if (holding_ == nullptr) return Failed<void>(nullptr, NothingLeft());
  const std::shared_ptr<OpenHandle>& handle = holding_->handle;
  holding_->warnings->Close();
  if (holding_->lost) return Failed<void>(handle->link, StatusOf(v1::LOCK_NOT_HELD, handle->name));
  const bool was_released = holding_->released.exchange(true);
  if (was_released) return Failed<void>(handle->link, StatusOf(v1::LOCK_NOT_HELD, handle->name));
  const auto promise = PromiseOf<void>(handle->link);
  const Deadline until = handle->link->Until();
  // A Close alone releases the lock too, but it reports no loss and gives up the handle's calls.
  if (holding_->owns_handle && holding_->calls == 0 && handle->link->has_room_to_close() &&
      handle->link->CertainFor(handle->id) > 0) {
    CloseAndConfirm(handle, until, promise);
    return Pending<void>(promise);
  }
  const auto released = [promise, until, own = holding_->owns_handle ? handle : nullptr](const OutcomeView& outcome) {
    // An open handle would keep an ephemeral file, and with Options::cache_locks the lock itself.
    if (own != nullptr && outcome.ok()) return CloseAndConfirm(own, until, promise);
    if (own != nullptr) own->Close();
    promise.Set(outcome.status());
  };
  handle->link->Ask(CommandOf(v1::RELEASE, handle->id), handle->name, until, released);
  handle->locks = false;
  return Pending<void>(promise);
}

void Lock::Abandon() {
  if (holding_ == nullptr) return;
  holding_->warnings->Close();
  holding_->Abandon();
}

absl::StatusOr<Lock> Session::Acquire(std::string_view path, const LockOptions& options) {
  return Wait([&] { return AcquireAsync(path, options); });
}

Pending<Lock> Session::AcquireAsync(std::string_view path, const LockOptions& options) { return AcquireAt(link_, path, options); }

}  // namespace bramah
