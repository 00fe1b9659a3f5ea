// Keeper: what a SessionKeeper stands for. It opens one session after the other, and makes an attempt at each of its tasks in
// each of them. Lives on the library's thread, unless a function says otherwise.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_KEEPER_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_KEEPER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "bramah/client.h"
#include "bramah/internal/client/opening.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

// Begins something in a session, and returns what stops that. It calls `failed`, not before it has returned, if it cannot go on:
// then it is stopped and begun again after a pause.
using Attempt = std::function<std::function<void()>(const std::shared_ptr<SessionLink>& link, std::function<void()> failed)>;

// Whether another attempt would get the same status.
inline bool IsFinal(const absl::Status& status) { return absl::IsInvalidArgument(status); }

class Keeper : public std::enable_shared_from_this<Keeper> {
 public:
  Keeper(std::shared_ptr<Loop> loop, Opening opening);

  // ---- any thread
  const std::shared_ptr<Loop>& loop() const { return loop_; }
  const std::shared_ptr<const CallThreads>& threads() const { return threads_; }
  Duration timeout() const { return timeout_; }
  void Start();
  // The result is there when the cell has been told, or that has taken too long.
  Pending<void> Stop();
  void Renew();
  // Null while there is none.
  std::shared_ptr<Session> session() const;
  SessionStatus status() const;
  // The present session or the next one; kUnavailable after the timeout.
  Pending<std::shared_ptr<Session>> AwaitSession();
  // Until the subscription or the keeper ends; `ended`, if not null, is called then. `unopened`, if not null, hears when opening
  // a session fails for a new reason, and at once if the latest try has failed or the session is in jeopardy.
  Subscription Keep(const std::shared_ptr<Callbacks>& callbacks, Attempt attempt, std::function<void()> ended = nullptr,
                    std::function<void(const absl::Status&)> unopened = nullptr);
  Subscription Listen(const std::shared_ptr<Callbacks>& callbacks, std::function<void(const SessionStatus&)> listener);

 private:
  struct Task {
    std::shared_ptr<Callbacks> callbacks;
    Attempt attempt;
    std::function<void()> ended;
    std::function<void(const absl::Status&)> unopened;
    std::function<void()> stop = nullptr;  // null: no attempt is under way
    uint64_t attempts = 0;
    Duration pause = 0;  // after the latest failure
    Time due = 0;        // The end of that pause. A new session begins an attempt too, but that is no failure.
  };
  struct Waiter {
    Pending<std::shared_ptr<Session>>::Promise promise;
    std::unique_ptr<Loop::Alarm> alarm;
  };

  void Open();
  void OnOpened(absl::StatusOr<Session> opened);
  void OnState(const SessionStatus& status);
  // Stops all attempts. Returns the session, which the caller has to end; null if there is none.
  std::shared_ptr<Session> Drop(const std::string& why);
  // Ends the result of Drop, which may be null.
  Pending<void> End(const std::shared_ptr<Session>& session);
  void OpenLater();
  void Begin(uint64_t number);
  void OnFailed(uint64_t number, uint64_t attempts);
  void TellListeners(const SessionStatus& status);
  Subscription Subscribe(const std::shared_ptr<Callbacks>& callbacks, std::function<void(uint64_t number)> add);

  const std::shared_ptr<Loop> loop_;
  const std::shared_ptr<const CallThreads> threads_;
  const Duration timeout_;
  Opening opening_;
  const std::shared_ptr<v1::CellRecord> record_;  // keeps it from one session to the next
  mutable std::mutex mutex_;  // for readers of the next two on other threads
  std::shared_ptr<Session> session_;
  std::string why_ = "no session has been opened yet; wait for one";
  std::shared_ptr<SessionLink> link_;  // of session_
  uint64_t state_listener_ = 0;        // at link_
  std::optional<Pending<Session>> opens_;
  std::unique_ptr<Loop::Alarm> alarm_;
  Time opened_at_ = 0;  // when the latest Open began
  Duration pause_ = 0;  // before that
  bool unopened_ = false;  // the latest Open has failed
  bool stopped_ = false;
  uint64_t last_number_ = 0;  // of the next three
  std::map<uint64_t, Task> tasks_;
  std::map<uint64_t, std::function<void(const SessionStatus&)>> listeners_;
  std::map<uint64_t, Waiter> waiters_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_KEEPER_H_
