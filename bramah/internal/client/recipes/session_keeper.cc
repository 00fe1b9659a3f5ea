#include "bramah/session_keeper.h"

#include <algorithm>
#include <string>
#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/recipes/attempts.h"
#include "bramah/internal/client/recipes/keeper.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// OK, or why the keeper can do nothing.
absl::Status Usable(const std::shared_ptr<Keeper>& keeper) {
  if (keeper == nullptr) return NothingLeft();
  return keeper->loop()->inherited() ? InheritedByFork() : absl::OkStatus();
}

// The callbacks of a keeper that cannot be used have no executor, so they run at once.
std::shared_ptr<Callbacks> CallbacksOf(const std::shared_ptr<Keeper>& keeper) {
  return std::make_shared<Callbacks>(Usable(keeper).ok() ? keeper->threads()->program : nullptr);
}

// `refused` hears why if it cannot be kept, or no session can be opened for it.
Subscription KeepOrRefuse(const std::shared_ptr<Keeper>& keeper, const std::shared_ptr<Callbacks>& callbacks, Attempt attempt,
                          const std::function<void(const absl::Status&)>& refused,
                          const absl::Status& judged = absl::OkStatus()) {
  absl::Status status = Usable(keeper);
  status.Update(judged);
  if (status.ok()) return keeper->Keep(callbacks, std::move(attempt), nullptr, refused);
  refused(status);
  return Internal::MakeSubscription({callbacks, [] {}});
}

Subscription KeepFollowing(const std::shared_ptr<Keeper>& keeper, const std::shared_ptr<Callbacks>& callbacks,
                           NodeFollower::Subject subject, std::string_view path, const NodeFollower::Tell& tell) {
  return KeepOrRefuse(keeper, callbacks, FollowAttempt(subject, std::string(path), tell), tell);
}

absl::Status JudgeCandidacy(const LockOptions& options) {
  if (options.shared || options.permits > 1)
    return BadOption("a leader needs an exclusive lock", "leave `shared` and `permits` unset");
  const bool patient = options.timeout.value_or(absl::InfiniteDuration()) == absl::InfiniteDuration();
  return patient ? absl::OkStatus() : BadOption("a SessionKeeper waits for the lock indefinitely", "leave `timeout` unset");
}

}  // namespace

absl::StatusOr<SessionKeeper> SessionKeeper::Start(const Options& options) {
  if (options.only_stale || options.total_timeout != absl::InfiniteDuration()) {
    return BadOption("a SessionKeeper keeps sessions without a time limit", "leave `only_stale` and `total_timeout` unset");
  }
  if (std::min(options.timeout, options.open_timeout.value_or(options.timeout)) <= absl::ZeroDuration()) {
    return BadOption("no session can be opened within a timeout of zero", "set a timeout of a few seconds");
  }
  absl::StatusOr<Opening> opening = OpeningOf(options);
  const absl::StatusOr<std::shared_ptr<Loop>> loop = opening.ok() ? Loop::Get() : opening.status();
  if (!loop.ok()) return loop.status();
  const auto keeper = std::make_shared<Keeper>(*loop, *std::move(opening));
  (*loop)->Count(1);
  keeper->Start();
  return SessionKeeper(keeper);
}

SessionKeeper::SessionKeeper(std::shared_ptr<Keeper> keeper) : keeper_(std::move(keeper)) {}
SessionKeeper::SessionKeeper(SessionKeeper&&) noexcept = default;
SessionKeeper& SessionKeeper::operator=(SessionKeeper&& other) noexcept {
  const SessionKeeper former(std::exchange(keeper_, std::exchange(other.keeper_, nullptr)));
  return *this;
}
SessionKeeper::~SessionKeeper() {
  if (keeper_ == nullptr) return;
  Pending<void> stopped = keeper_->Stop();
  if (Usable(keeper_).ok() && !OnLibraryThread()) stopped.Get().IgnoreError();
  keeper_->loop()->Count(-1);
}

absl::StatusOr<std::shared_ptr<Session>> SessionKeeper::GetSession() {
  const std::shared_ptr<Session> present = Usable(keeper_).ok() ? keeper_->session() : nullptr;
  if (present != nullptr) return present;
  return Wait([this] { return GetSessionAsync(); });
}

Pending<std::shared_ptr<Session>> SessionKeeper::GetSessionAsync() {
  const absl::Status status = Usable(keeper_);
  return status.ok() ? keeper_->AwaitSession() : Failed<std::shared_ptr<Session>>(nullptr, status);
}

SessionStatus SessionKeeper::status() const {
  const absl::Status usable = Usable(keeper_);
  return usable.ok() ? keeper_->status() : SessionStatus{.why = std::string(usable.message())};
}

void SessionKeeper::Renew() {
  if (keeper_ != nullptr) keeper_->Renew();
}

Subscription SessionKeeper::FollowState(std::function<void(const SessionStatus&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  const auto listener = [callbacks, tell = std::move(tell)](const SessionStatus& status) {
    if (tell != nullptr) callbacks->Run([tell, status] { tell(status); });
  };
  if (Usable(keeper_).ok()) return keeper_->Listen(callbacks, listener);
  listener(status());
  return Internal::MakeSubscription({callbacks, [] {}});
}

Subscription SessionKeeper::FollowSession(std::function<void(const std::shared_ptr<Session>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  // The keeper owns its tasks, so it outlives this one.
  const auto attempt = [keeper = keeper_.get(), callbacks, tell = std::move(tell)](const auto&, const auto&) {
    if (tell != nullptr) callbacks->RunLatest([tell, session = keeper->session()] { tell(session); });
    return [] {};
  };
  return KeepOrRefuse(keeper_, callbacks, attempt, [](const absl::Status&) {});
}

Subscription SessionKeeper::Lead(std::string_view path, std::string_view address, std::function<void(const Leadership&)> tell,
                                 const LockOptions& options) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  if (tell == nullptr) tell = [](const Leadership&) {};
  LockOptions waiting = options;
  waiting.timeout = absl::InfiniteDuration();
  const auto refused = [callbacks, tell](const absl::Status& status) {
    callbacks->Run([tell, status = CopyOf(status)] { tell(status); });
  };
  return KeepOrRefuse(keeper_, callbacks, LeadAttempt(std::string(path), std::string(address), waiting, callbacks, tell), refused,
                      JudgeCandidacy(options));
}

Subscription SessionKeeper::Join(std::string_view directory, std::string_view name, std::string_view contents,
                                 std::function<void(const absl::Status&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  const auto told = [callbacks, tell = std::move(tell)](const absl::Status& status) {
    if (tell != nullptr) callbacks->Run([tell, status = CopyOf(status)] { tell(status); });
  };
  const Membership member{MemberName(directory, name), std::string(contents), kPathDepthMax};
  return KeepOrRefuse(keeper_, callbacks, JoinAttempt(member, told), told, JudgeMemberName(name));
}

Subscription SessionKeeper::Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  return KeepFollowing(keeper_, callbacks, NodeFollower::Subject::kFile, path, TellingOfFile(callbacks, std::move(tell)));
}

Subscription SessionKeeper::FollowDirectory(std::string_view path,
                                            std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  return KeepFollowing(keeper_, callbacks, NodeFollower::Subject::kDirectory, path,
                       TellingOfDirectory(callbacks, std::move(tell)));
}

Subscription SessionKeeper::FollowChanges(std::string_view path,
                                          std::function<void(const absl::StatusOr<DirectoryChanges>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  return KeepFollowing(keeper_, callbacks, NodeFollower::Subject::kDirectory, path, TellingOfChanges(callbacks, std::move(tell)));
}

Subscription SessionKeeper::FollowLeader(std::string_view path, std::function<void(const absl::StatusOr<Leader>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(keeper_);
  return KeepFollowing(keeper_, callbacks, NodeFollower::Subject::kLeader, path,
                       TellingOfLeader(callbacks, std::string(path), std::move(tell)));
}

}  // namespace bramah
