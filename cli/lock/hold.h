// Taking a lock and living under it: what `lock` and `elect` have in common.
#ifndef BRAMAH_CLI_LOCK_HOLD_H_
#define BRAMAH_CLI_LOCK_HOLD_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "bramah/client.h"
#include "cli/client/library.h"
#include "cli/client/token_file.h"
#include "cli/lock/holder.h"
#include "core/base/time.h"
#include "services/guard/job.h"

namespace bramah::cli {

struct LockWish {
  GlobalName target;
  std::string name;  // as the user wrote it
  bool shared = false;
  bool try_only = false;
  uint32_t permits = 1;     // how many may hold it exclusively at a time
  Duration lock_delay = 0;  // how long nobody gets the lock if this process is lost while it holds it
  Duration lease = 0;       // of the session; 0: the cell's
  bool ephemeral = false;   // as in LockOptions, and the next
  bool parents = false;
  guard::JobRules rules;
  std::string token;        // file for the token of the session; empty: none is kept
};

// --lock-delay, whose default is `lock_delay`, --lease, --hold-at-most, --kill-after, --ephemeral and --parents.
void AddLockOptions(CLI::App& verb, Duration lock_delay, const std::shared_ptr<LockWish>& wish);

// --token, which sets `path`.
void AddTokenOption(CLI::App& verb, std::string* path);

// What ended a phase early: a signal, or a failure.
struct Interruption {
  int signal = 0;
  std::optional<Failure> failure;
  // Exit code after telling the failure, if it is one.
  int Tell(const Context& context) const;
};

// A lock with the session that holds it. Both end with this object, so that the next waiter gets the lock at once; unless the
// session was abandoned, which keeps its token.
struct Holding {
  Holding() = default;
  Holding(const Holding&) = delete;
  ~Holding();

  // Until when the lock surely is held, by net_real::Now; 0: it is not certain any more.
  Time CertainUntil() const;
  guard::GuardTimes Times() const;
  // Leaves the lock to its lease and its lock-delay. Returns why it was not certain any more.
  std::string Abandon();

  TokenFile token;
  std::optional<Session> session;
  std::optional<Lock> lock;
  std::string sequencer;
};

// Begins what goes on while the lock belongs to others, and ends with the subscription. Its callbacks post to the loop.
using Waiting = std::function<Subscription(Session&)>;

// Opens a session and the file (creating it if needed), and acquires the lock. Without --timeout and --try it waits for ever,
// also for a cell that cannot be reached, and says so once; a session that is lost while it waits is followed by another.
// If the file is removed meanwhile, it waits for the next one.
std::optional<Interruption> GetLock(Holder& holder, const LockWish& wish, std::unique_ptr<Holding>* holding,
                                    const Waiting& waiting = nullptr);

// "host:port,host:port", as --endpoints takes it.
std::string EndpointList(const Context& context);

// The lock is not certain any more.
inline constexpr char kUnreached[] = "the local lease expired while the cell was unreachable";
Failure LockLost(const std::string& name, const std::string& what);
// The hold has ended because of --hold-at-most.
Failure HeldTooLong(const LockWish& wish);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_HOLD_H_
