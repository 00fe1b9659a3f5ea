// Listener: the port of a replica, and how many may be connected to it.
#ifndef BRAMAH_NET_REAL_TRANSPORT_LISTENER_H_
#define BRAMAH_NET_REAL_TRANSPORT_LISTENER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/base/time.h"
#include "net_real/base/clock.h"
#include "net_real/base/failure.h"
#include "net_real/transport/client_queue.h"

namespace bramah::net_real {

// `option`: that names the endpoint.
Failure CannotListen(const std::string& endpoint, const std::string& option, const std::error_code& error);

class Listener {
 public:
  // Takes a socket. It counts as open until `place` is given back.
  using Taken = std::function<void(asio::ip::tcp::socket socket, std::shared_ptr<void> place)>;

  explicit Listener(asio::io_context& io) : acceptor_(io), pause_(io), queue_(&asio::use_service<ClientQueue>(io)) {}

  // Takes the port. Nobody can connect yet: a peer that dialled before the core is ready would wait for a Hello that does not
  // come. Without `exposed` only an address will do that no other machine can reach. `option`: that names the endpoint.
  std::optional<Failure> Bind(asio::io_context& io, const std::string& endpoint, bool exposed, const char* option = "--listen");
  // The sockets of both count towards the limit of each. Before Listen.
  void CountWith(const Listener& other) { places_ = other.places_; }
  // What the operator should know although Bind succeeded, one line with what to do; empty: nothing.
  const std::string& warning() const { return warning_; }
  asio::ip::address address() const;
  uint16_t port() const;

  // Hands over whoever connects, as long as fewer than `open_max` are open. The others wait in the kernel.
  std::optional<Failure> Listen(size_t open_max, Taken taken);
  // Ends it; REQUIRES: called before this object goes, if the loop runs on.
  void Close();

 private:
  std::error_code BindTo(const asio::ip::tcp::endpoint& address);
  bool IsCrowded() const { return static_cast<size_t>(places_.use_count()) > open_max_; }
  void AcceptNext();
  void AcceptQueued();
  void AcceptAfter(Duration pause);

  asio::ip::tcp::acceptor acceptor_;
  BootTimer pause_;
  ClientQueue* queue_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // expires with this object, which its turn may outlive
  std::string endpoint_;
  std::string option_;
  std::string warning_;
  size_t open_max_ = 0;
  Taken taken_;
  std::shared_ptr<void> places_ = std::make_shared<char>();  // every socket that is open has a copy
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_LISTENER_H_
