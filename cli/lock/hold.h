// Taking a lock and living under it: what `lock` and `elect` have in common.
#ifndef BRAMAH_CLI_LOCK_HOLD_H_
#define BRAMAH_CLI_LOCK_HOLD_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "bramah/client.h"
#include "cli/client/library.h"
#include "cli/client/token_file.h"
#include "cli/process/loop.h"
#include "core/base/time.h"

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
  Duration hold_at_least = 0;  // from the start of the command, even if that ends sooner
  std::string token;        // file for the token of the session; empty: none is kept
};

// --lock-delay, whose default is `lock_delay`, --lease, --ephemeral and --parents.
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

  TokenFile token;
  std::optional<Session> session;
  std::optional<Lock> lock;
  std::string sequencer;
};

// Begins what goes on while the lock belongs to others, and ends with the subscription. Its callbacks post to the loop.
using Waiting = std::function<Subscription(Session&, const std::shared_ptr<asio::io_context>&)>;

// Opens a session and the file (creating it if needed), and acquires the lock. Without --timeout and --try it waits for ever,
// also for a cell that cannot be reached, and says so once; a session that is lost while it waits is followed by another.
std::optional<Interruption> GetLock(const Context& context, const LockWish& wish, std::unique_ptr<Holding>* holding,
                                    const Waiting& waiting = nullptr);

// Runs the loop until the result is there; nothing if `over` is true first.
template <class T>
std::optional<typename Pending<T>::Result> Await(Pending<T> pending, const std::shared_ptr<asio::io_context>& io,
                                                 const std::function<bool()>& over) {
  using Result = typename Pending<T>::Result;
  const auto result = std::make_shared<std::optional<Result>>();  // shared, as the loop: it may come when nobody waits any more
  pending.Then([io, result](Result came) {
    asio::post(*io, [result, came = std::move(came)]() mutable { result->emplace(std::move(came)); });
  });
  RunUntil([&] { return result->has_value() || over(); }, *io);
  return std::move(*result);
}

// "host:port,host:port", as --endpoints takes it.
std::string EndpointList(const Context& context);

// The lock is not certain any more.
inline constexpr char kUnreached[] = "the local lease expired while the cell was unreachable";
Failure LockLost(const std::string& name, const std::string& what);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_HOLD_H_
