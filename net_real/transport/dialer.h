// Dialer: from "host:port" to a connected socket. A name may have several addresses of which not all lead to the peer (localhost
// is ::1 and 127.0.0.1): they are tried in turn, each with its share of the time. In every second dial they include the one at
// which this process has reached the name before, whatever the resolver says [D-121].
#ifndef BRAMAH_NET_REAL_TRANSPORT_DIALER_H_
#define BRAMAH_NET_REAL_TRANSPORT_DIALER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/base/time.h"
#include "net_real/base/clock.h"
#include "net_real/transport/lookup.h"

namespace bramah::net_real {

// Lives on the thread of its io_context, kept alive by its pending operations.
class Dialer : public std::enable_shared_from_this<Dialer> {
 public:
  // With the socket, or with the error of the last address that was tried.
  using Done = std::function<void(std::error_code error, asio::ip::tcp::socket socket)>;

  explicit Dialer(asio::io_context& io);

  // Exactly one of these, once. `done` is called once, from the loop, unless Cancel comes first.
  void Dial(std::string_view endpoint, Time deadline, Done done);
  void DialAny(std::vector<asio::ip::tcp::endpoint> targets, Time deadline, Done done);
  void Cancel();
  // The server at the other end of the socket has said `peer`.
  void Greeted(const v1::Hello& peer) const;

 private:
  // Ends the wait for the resolver. Does nothing if that is over.
  void DialChosen(uint16_t port);
  void TryNext(std::error_code last);
  void Finish(std::error_code error);

  asio::io_context& io_;
  asio::ip::tcp::socket socket_;
  BootTimer limit_;   // of the wait for the resolver, then of the address that is being tried
  std::string name_;  // of the host; empty: it was given as an address
  std::optional<Lookup> lookup_;
  std::vector<asio::ip::tcp::endpoint> targets_;
  size_t tried_ = 0;
  Time deadline_ = 0;
  Done done_;  // null once called or cancelled
};

// Whether both ends are the same socket. That happens where nobody listens at a local port which the kernel also gives out to
// those who dial; and while it lasts nobody can listen there.
bool IsConnectedToItself(const asio::ip::tcp::socket& socket);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_DIALER_H_
