// SessionKeeper: for a service that runs for longer than any session. It keeps a session open, opens another one whenever that
// has ended, and takes up leadership, membership and subscriptions in each:
//
//   absl::StatusOr<bramah::SessionKeeper> keeper = bramah::SessionKeeper::Start();
//   if (!keeper.ok()) return keeper.status();
//   bramah::Subscription candidate = keeper->Lead("/ls/local/primary", "host-a:80", [&](const bramah::Leadership& lock) {
//     lock.ok() ? server.Serve(*lock) : server.Stop();
//   });
//
// Locks and handles that the program takes through GetSession end with their session and are not taken again. Threads, paths and
// results are as in bramah/client.h.
#ifndef BRAMAH_BRAMAH_SESSION_KEEPER_H_
#define BRAMAH_BRAMAH_SESSION_KEEPER_H_

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "bramah/client.h"

namespace bramah {

class Keeper;

// OK: this process is the leader from now on, for as long as the lock is held(). Anything else: it is not, and why.
using Leadership = absl::StatusOr<std::shared_ptr<Lock>>;

// What a Subscription of a keeper does lasts until it or the keeper is destroyed. A failure is told, that of opening a
// session too, and the step is tried again after a pause of up to 10 s; only kInvalidArgument is the last word.
class SessionKeeper {
 public:
  // Returns at once; sessions are opened in the background, however long the cell is down. Each takes over the one before it, so
  // nothing of that is left when it begins. kInvalidArgument for options that make no sense, `total_timeout` and `only_stale`
  // too.
  static absl::StatusOr<SessionKeeper> Start(const Options& options = {});
  SessionKeeper(SessionKeeper&&) noexcept;
  SessionKeeper& operator=(SessionKeeper&&) noexcept;
  // Ends the session at once. A leader is told that it has lost its lock, but a successor may lead before that: stop it first.
  ~SessionKeeper();

  // The present session. While there is none, this waits for Options::timeout; then kUnavailable, with the reason.
  absl::StatusOr<std::shared_ptr<Session>> GetSession();
  Pending<std::shared_ptr<Session>> GetSessionAsync();
  // Of the present session; kEnded while there is none.
  SessionStatus status() const;
  // Ends the present session, once the callbacks have returned from hearing of that, and opens another one. No change that was
  // asked for in the former takes place after that has begun.
  void Renew();

  // Tells the status now, whenever the state is another one, and when opening a session fails for a new reason.
  [[nodiscard]] Subscription FollowState(std::function<void(const SessionStatus&)> tell);
  // Tells the present session and every later one, for what the program takes up again by itself.
  [[nodiscard]] Subscription FollowSession(std::function<void(const std::shared_ptr<Session>&)> tell);

  // Competes for the lock as bramah::Lead does, again and again; `options` must not have a timeout, `shared` or several permits.
  // Every election is followed by a loss (kFailedPrecondition, `lock_lost`) before the next one, which has a greater fence. The
  // lock counts as lost as soon as it is not certain, in jeopardy too, and is given up when `tell` has returned from that.
  // Lock::Release resigns and joins the queue again; destroying the Subscription resigns for good.
  [[nodiscard]] Subscription Lead(std::string_view path, std::string_view address, std::function<void(const Leadership&)> tell,
                                  const LockOptions& options = {});
  // Is a member as with bramah::Join, and makes all missing directories. `tell`, if not null, hears OK when the file is there,
  // and why whenever it is not. Destroying the Subscription removes the file. Join once for each name.
  [[nodiscard]] Subscription Join(std::string_view directory, std::string_view name, std::string_view contents = {},
                                  std::function<void(const absl::Status&)> tell = nullptr);

  // As those of Session. In each new session the first two tell what there is, whether that has changed or not.
  [[nodiscard]] Subscription Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell);
  [[nodiscard]] Subscription FollowDirectory(std::string_view path,
                                             std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell);
  [[nodiscard]] Subscription FollowLeader(std::string_view path, std::function<void(const absl::StatusOr<Leader>&)> tell);

 private:
  friend struct Internal;
  explicit SessionKeeper(std::shared_ptr<Keeper> keeper);
  std::shared_ptr<Keeper> keeper_;  // null: moved away
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_SESSION_KEEPER_H_
