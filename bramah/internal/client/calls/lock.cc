// Lock: what a program does with a lock that it has.
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah {
namespace {

// The handle may have another lock by now, which this one must not act for.
template <class T, class Read>
Pending<T> AskAsHolder(const std::shared_ptr<Holding>& holding, v1::Command command, Read read) {
  if (holding == nullptr) return Failed<T>(nullptr, NothingLeft());
  const OpenHandle& handle = *holding->handle;
  if (holding->over()) return Failed<T>(handle.link, StatusOf(v1::LOCK_NOT_HELD, handle.name));
  command.set_handle(handle.id);
  return Ask<T>(handle.link, std::move(command), handle.name, read);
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
  return absl::Nanoseconds(holding_->handle->link->CertainFor(holding_->handle->id));
}
uint64_t Lock::fence() const { return holding_ == nullptr ? 0 : holding_->fence; }
uint32_t Lock::permit() const { return holding_ == nullptr ? 0 : holding_->permit; }

void Lock::WarnBefore(absl::Duration before, std::function<void()> tell) {
  if (holding_ == nullptr || tell == nullptr) return;
  holding_->handle->link->Warn(holding_->handle->id, holding_->over() ? kNever : DurationOf(before),
                               [warnings = holding_->warnings, tell = std::move(tell)] { warnings->Run(tell); });
}

absl::Status Lock::Write(std::string_view contents) {
  return Wait([&] { return WriteAsync(contents); });
}

Pending<void> Lock::WriteAsync(std::string_view contents) {
  v1::Command write = CommandOf(v1::SET_CONTENTS);
  write.set_contents(std::string(contents));
  return AskAsHolder<void>(holding_, std::move(write), Done);
}

absl::StatusOr<std::string> Lock::Sequencer() {
  return Wait([this] { return SequencerAsync(); });
}

Pending<std::string> Lock::SequencerAsync() {
  return AskAsHolder<std::string>(holding_, CommandOf(v1::GET_SEQUENCER),
                                  [](const v1::Outcome& outcome) { return outcome.sequencer(); });
}

absl::Status Lock::Release() {
  return Wait([this] { return ReleaseAsync(); });
}

Pending<void> Lock::ReleaseAsync() {
  if (holding_ == nullptr) return Failed<void>(nullptr, NothingLeft());
  const std::shared_ptr<OpenHandle>& handle = holding_->handle;
  holding_->warnings->Close();
  if (holding_->lost || holding_->released.exchange(true)) {
    return Failed<void>(handle->link, StatusOf(v1::LOCK_NOT_HELD, handle->name));
  }
  const auto promise = PromiseOf<void>(handle->link);
  const auto released = [promise, own = holding_->owns_handle ? handle : nullptr](const OutcomeView& outcome) {
    if (own != nullptr) own->Close();  // or it would keep an ephemeral file
    promise.Set(outcome.status());
  };
  handle->link->Ask(CommandOf(v1::RELEASE, handle->id), handle->name, handle->link->Until(), released);
  handle->locks = false;
  return Pending<void>(promise);
}

absl::StatusOr<Lock> Session::Acquire(std::string_view path, const LockOptions& options) {
  return Wait([&] { return AcquireAsync(path, options); });
}

Pending<Lock> Session::AcquireAsync(std::string_view path, const LockOptions& options) { return AcquireAt(link_, path, options); }

}  // namespace bramah
