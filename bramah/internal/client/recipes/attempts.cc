#include "bramah/internal/client/recipes/attempts.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/base/problem.h"

namespace bramah {
namespace {

// Gives a lost lock up when the program has heard of the loss, or never will.
class LostLock {
 public:
  LostLock(std::shared_ptr<Holding> holding, bool delayed) : holding_(std::move(holding)), delayed_(delayed) {}
  LostLock(const LostLock&) = delete;
  ~LostLock() {
    if (delayed_) {
      holding_->Abandon();
    } else {
      holding_->GiveBack();
    }
  }

 private:
  const std::shared_ptr<Holding> holding_;
  const bool delayed_;  // its lock-delay applies
};

// A candidacy is a single wait for the lock, and the leadership that follows.
class Candidacy : public std::enable_shared_from_this<Candidacy> {
 public:
  Candidacy(std::shared_ptr<SessionLink> link, std::shared_ptr<Callbacks> callbacks, std::function<void(const Leadership&)> tell,
            std::function<void()> failed)
      : link_(std::move(link)), callbacks_(std::move(callbacks)), tell_(std::move(tell)), failed_(std::move(failed)) {}

  void Begin(const std::string& name, const std::string& address, const LockOptions& options) {
    waits_ = LeadAt(link_, name, address, options).Via(nullptr);
    link_->Run([self = shared_from_this(), waits = *waits_]() mutable {
      waits.Then([self](absl::StatusOr<Lock> lock) { self->OnResult(std::move(lock)); });
    });
  }

  void Stop() {
    if (waits_.has_value()) std::exchange(waits_, std::nullopt)->Cancel();
    Lose("its session has ended", /*delayed=*/false);
  }

 private:
  void OnResult(absl::StatusOr<Lock> result) {
    const bool was_waiting = std::exchange(waits_, std::nullopt).has_value();
    if (!was_waiting || link_->ending()) return;
    if (!result.ok()) {
      callbacks_->Run([tell = tell_, status = CopyOf(result.status())] { tell(status); });
      if (!IsFinal(result.status())) failed_();
      return;
    }
    if (!result->held()) return failed_();
    lock_ = std::make_shared<Lock>(*std::move(result));
    const auto uncertain = [weak = weak_from_this()] {
      if (const std::shared_ptr<Candidacy> self = weak.lock()) self->OnUncertain();
    };
    link_->Warn(Internal::HoldingOf(*lock_)->handle->id, 0, uncertain, /*leads=*/true);
    holding_ = Internal::HoldingOf(*lock_);
    callbacks_->Run([tell = tell_, lock = lock_] { tell(lock); });
  }

  void OnUncertain() {
    if (holding_ == nullptr) return;
    const SessionStatus session = link_->status();
    std::string why = holding_->released ? "this program released it" : "its file was removed";
    if (session.late && !holding_->released) why = "no master has renewed its lease";
    if (link_->ending()) why = "its session has ended";
    if (session.state != SessionState::kEnded && !session.why.empty()) why = Problem::FromLine(session.why).cause;
    if (link_->evicted()) why = "an operator ended the session";
    Lose(why, /*delayed=*/true);
    failed_();
  }

  void Lose(const std::string& why, bool delayed) {
    if (holding_ == nullptr) return;
    holding_->Lose();
    const absl::Status status =
        StatusWith(absl::StatusCode::kFailedPrecondition, "lock_lost",
                   absl::StrCat("the lock on ", holding_->handle->name, " is lost: ", why), "stop acting as the leader");
    const auto lost = std::make_shared<std::pair<std::shared_ptr<Lock>, std::unique_ptr<LostLock>>>(
        std::move(lock_), std::make_unique<LostLock>(std::move(holding_), delayed));
    callbacks_->Run([tell = tell_, status = CopyOf(status), lost] { tell(status); });
  }

  const std::shared_ptr<SessionLink> link_;
  const std::shared_ptr<Callbacks> callbacks_;
  const std::function<void(const Leadership&)> tell_;
  const std::function<void()> failed_;
  std::optional<Pending<Lock>> waits_;
  std::shared_ptr<Lock> lock_;
  std::shared_ptr<Holding> holding_;  // of lock_, which the program may move from; null: it does not lead
};

// A member of a group, which is a file in the group's directory.
class Member : public std::enable_shared_from_this<Member> {
 public:
  Member(std::function<void(const absl::Status&)> tell, std::function<void()> failed)
      : tell_(std::move(tell)), failed_(std::move(failed)) {}

  void OnJoined(const std::shared_ptr<SessionLink>& link, const absl::StatusOr<std::shared_ptr<OpenHandle>>& joined) {
    if (stopped_) {
      if (joined.ok()) Leave(*joined);
      return;
    }
    if (joined.ok()) file_ = *joined;
    if (link->ending()) return;
    if (file_ == nullptr) return Fail(joined.status());
    link->Listen(file_->id, [weak = weak_from_this()](const CoreEvent& event) {
      const std::shared_ptr<Member> self = weak.lock();
      if (self == nullptr || self->file_ == nullptr || event.kind != CoreEvent::kHandleInvalid) return;
      const v1::Code why = event.code == v1::PERMISSION_DENIED ? event.code : v1::STALE_HANDLE;
      self->Fail(StatusOf(why, std::exchange(self->file_, nullptr)->name));
    });
    tell_(absl::OkStatus());
  }

  void Stop() {
    stopped_ = true;
    if (file_ == nullptr) return;
    tell_(StatusWith(absl::StatusCode::kUnavailable, "session_expired",
                     absl::StrCat(file_->name, " was removed when its session ended"), "wait for the next session"));
    Leave(std::exchange(file_, nullptr));
  }

 private:
  void Fail(const absl::Status& status) {
    tell_(status);
    if (!IsFinal(status)) failed_();
  }

  const std::function<void(const absl::Status&)> tell_;
  const std::function<void()> failed_;
  std::shared_ptr<OpenHandle> file_;
  bool stopped_ = false;
};

}  // namespace

Attempt FollowAttempt(NodeFollower::Subject subject, std::string name, NodeFollower::Tell tell) {
  return [subject, name = std::move(name), tell = std::move(tell)](const std::shared_ptr<SessionLink>& link, const auto& failed) {
    const auto follower = NodeFollower::Begin(link, subject, name, [link, tell, failed](const OutcomeView& found) {
      const absl::Status& status = found.status();
      const bool last_word = !status.ok() && !absl::IsNotFound(status);
      if (last_word && link->ending()) return;
      tell(found);
      if (last_word && !IsFinal(status)) failed();
    });
    return [follower] { follower->End(); };
  };
}

Attempt LeadAttempt(std::string name, std::string address, const LockOptions& options, std::shared_ptr<Callbacks> callbacks,
                    std::function<void(const Leadership&)> tell) {
  return [name = std::move(name), address = std::move(address), options, callbacks = std::move(callbacks),
          tell = std::move(tell)](const std::shared_ptr<SessionLink>& link, const auto& failed) {
    const auto candidacy = std::make_shared<Candidacy>(link, callbacks, tell, failed);
    candidacy->Begin(name, address, options);
    return [candidacy] { candidacy->Stop(); };
  };
}

Attempt JoinAttempt(Membership member, std::function<void(const absl::Status&)> tell) {
  member.events = v1::EVENT_HANDLE_INVALID;
  return [member, tell = std::move(tell)](const std::shared_ptr<SessionLink>& link, const auto& failed) {
    const auto joining = std::make_shared<Member>(tell, failed);
    link->Run([link, member, joining] {
      JoinAt(link, member, kInBackground, [link, joining](const auto& joined) { joining->OnJoined(link, joined); });
    });
    return [joining] { joining->Stop(); };
  };
}

}  // namespace bramah
