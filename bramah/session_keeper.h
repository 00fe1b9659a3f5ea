// SessionKeeper: keeps a session open for a long-running service. Whenever the session ends, it opens another and resumes
// elections, memberships and subscriptions:
//
//   absl::StatusOr<bramah::SessionKeeper> keeper = bramah::SessionKeeper::Start();
//   if (!keeper.ok()) return keeper.status();
//   bramah::Subscription candidate = keeper->Lead("/ls/local/primary", "host-a:80", [&](const bramah::Leadership& lock) {
//     lock.ok() ? server.Serve(*lock) : server.Stop();
//   });
//
// Locks and handles obtained through GetSession end with their session and are not restored. See bramah/client.h for threads,
// paths and errors.
#ifndef BRAMAH_BRAMAH_SESSION_KEEPER_H_
#define BRAMAH_BRAMAH_SESSION_KEEPER_H_

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "bramah/client.h"

namespace bramah {

class Keeper;

// If OK, this process leads for as long as the lock is held(). Otherwise the status says why it does not lead.
using Leadership = absl::StatusOr<std::shared_ptr<Lock>>;

// A keeper's Subscription stays active until it or the keeper is destroyed. Each failure, including a failure to open a session,
// is reported to the callback and retried after a backoff of up to 10 s. Only kInvalidArgument ends the subscription.
class SessionKeeper {
 public:
  // Starts a keeper and returns at once. It opens sessions in the background, retrying for as long as the cell is down. Each
  // session takes over its predecessor, which has therefore ended completely. Returns kInvalidArgument for invalid options,
  // which here include `total_timeout` and `only_stale`.
  static absl::StatusOr<SessionKeeper> Start(const Options& options = {});
  SessionKeeper(SessionKeeper&&) noexcept;
  SessionKeeper& operator=(SessionKeeper&&) noexcept;
  // Ends the session as Session::Close does. A successor may be elected before the leader's callback reports the loss, so stop
  // leading first.
  ~SessionKeeper();

  // Returns the current session. If there is none, waits up to Options::timeout, then returns kUnavailable with the cause.
  absl::StatusOr<std::shared_ptr<Session>> GetSession();
  Pending<std::shared_ptr<Session>> GetSessionAsync();
  // Returns the status of the current session, or kEnded while there is none.
  SessionStatus status() const;
  // Replaces the session: notifies the callbacks, ends the session when they have returned, and opens another. No write of the
  // old session takes effect after the new one has started.
  void Renew();

  // Calls `tell` with the current status, whenever the state changes, and when opening a session fails for a new reason.
  [[nodiscard]] Subscription FollowState(std::function<void(const SessionStatus&)> tell);
  // Calls `tell` with the current session and every later one, so that the program can restore its own locks and handles.
  [[nodiscard]] Subscription FollowSession(std::function<void(const std::shared_ptr<Session>&)> tell);

  // Runs for leader repeatedly, as bramah::Lead does once. `options` must not set a timeout, `shared` or several permits. After
  // each election, `tell` gets a loss (kFailedPrecondition, `lock_lost`) before the next election, which has a greater fencing
  // token. The lock counts as lost from the notice on (see Lock::held), and is abandoned after `tell` returns.
  // Lock::Release resigns and rejoins the queue; destroying the Subscription resigns permanently.
  [[nodiscard]] Subscription Lead(std::string_view path, std::string_view address, std::function<void(const Leadership&)> tell,
                                  const LockOptions& options = {});
  // Joins a group in every session, as bramah::Join does once, and creates missing directories. `tell`, if not null, gets OK
  // when the member's file exists and the cause whenever it does not. Destroying the Subscription removes the file. Call it only
  // once for each name.
  [[nodiscard]] Subscription Join(std::string_view directory, std::string_view name, std::string_view contents = {},
                                  std::function<void(const absl::Status&)> tell = nullptr);

  // Watches a file across sessions; see Session::Follow. Each new session reports the contents, even if unchanged.
  [[nodiscard]] Subscription Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell);
  // Watches a directory across sessions; see Session::FollowDirectory. Each new session reports the listing, even if unchanged.
  [[nodiscard]] Subscription FollowDirectory(std::string_view path,
                                             std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell);
  // Watches the changes of a directory across sessions; see Session::FollowChanges. After an error, the next session reports what
  // has changed meanwhile, even if that is nothing.
  [[nodiscard]] Subscription FollowChanges(std::string_view path,
                                           std::function<void(const absl::StatusOr<DirectoryChanges>&)> tell);
  // Watches an election across sessions; see Session::FollowLeader.
  [[nodiscard]] Subscription FollowLeader(std::string_view path, std::function<void(const absl::StatusOr<Leader>&)> tell);

 private:
  friend struct Internal;
  explicit SessionKeeper(std::shared_ptr<Keeper> keeper);
  std::shared_ptr<Keeper> keeper_;  // Null after a move.
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_SESSION_KEEPER_H_
