// RealClient: the client library in a real process, on the caller's thread. Blocking calls for commands that do one thing, and an
// event loop for those that wait. Processes with many sessions have one loop for all of them.
#ifndef BRAMAH_NET_REAL_CLIENT_H_
#define BRAMAH_NET_REAL_CLIENT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "asio/io_context.hpp"
#include "core/api/event.h"
#include "core/base/time.h"
#include "core/client/client.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::net_real {

struct ClientOptions {
  std::string principal;                           // who the application says it is
  std::string cell = "local";                      // "local": whatever cell the endpoints belong to
  std::vector<std::string> endpoints;              // at least one, each "host:port"
  Duration idle_end = 0;                           // after which an unused session is ended; 0: never
  bool cache = false;                              // for processes that read the same more than once
  std::function<void(const CoreEvent&)> on_event;  // on the caller's thread, inside RunUntil or Call; may Start
  std::function<void()> on_step;                   // likewise, whenever view() may tell something else; before events and answers
  // With `cache`: for so long after a read the next one need not ask the cell, for a few small messages a second. In any case a read
  // that follows another one within a tenth of a second need not.
  Duration cache_ready = 0;
  // Who this process is, as its certificate says: that is `principal`, too. May be shared on one thread. Null: nothing is encrypted.
  std::shared_ptr<TlsDirectory> tls;
  bool cache_handles = false;  // for processes that open the same again and again: a handle that was closed may be kept for that
  Duration lease = 0;          // that OPEN_SESSION will choose, to which the timers are fitted; 0: none
  std::vector<std::string> proxies = {};  // tried before `endpoints`
  // If not null, it is locked while view() changes, and not during callbacks. Other threads may read view() under it.
  std::shared_ptr<std::mutex> step_mutex = nullptr;
  bool cache_locks = false;  // See client::ClientConfig.
};

using client::ClientView;
using client::SessionState;

class RealClient {
 public:
  // On a loop of its own.
  explicit RealClient(ClientOptions options);
  // On a loop that others may use too, on one thread; `io` outlives this object. Whoever runs it looks after all of them.
  RealClient(asio::io_context& io, ClientOptions options);
  ~RealClient();

  // Asks and runs the loop until the answer is there. TIMED_OUT after `timeout`: the outcome is unknown then.
  v1::Outcome Call(const v1::Command& command, Duration timeout);
  // Ends the session if there is one; waits for the answer only so long. Nothing is held afterwards. Unless the end has to
  // be `confirmed`, that of a session which leaves nothing behind is only sent.
  void EndSession(Duration timeout, bool confirmed = true);

  // Asks; `answer` is called once, unless this object goes first.
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer);

  // Runs the loop until `done()` is true, looking after every handler; false if `deadline` passed first (kNever: no deadline).
  bool RunUntil(const std::function<bool()>& done, Time deadline);
  // Makes the RunUntil that is running, or the next one, look again.
  void Wake();

  const ClientView& view() const;
  // The cell that the endpoints said they belong to; empty if none has spoken.
  const std::string& peer_cell() const;
  // For signal handlers and timers that share the loop.
  asio::io_context& io();

 private:
  class Host;
  std::unique_ptr<asio::io_context> own_io_;  // null if others share the loop; first: everything in host_ uses it
  asio::io_context& io_;
  std::shared_ptr<Host> host_;  // only this object owns it; what is posted may come when it is gone
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_CLIENT_H_
