// DnsPort: receives queries over UDP and TCP at one address, and sends their responses.
#ifndef BRAMAH_CLI_DNS_DNS_PORT_H_
#define BRAMAH_CLI_DNS_DNS_PORT_H_

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "asio/io_context.hpp"
#include "asio/ip/udp.hpp"
#include "net_real/base/failure.h"
#include "net_real/transport/listener.h"
#include "services/dns/zone/response.h"

namespace bramah::dns {

// REQUIRES: the loop does not run after the port is destroyed.
class DnsPort {
 public:
  // As dns::Respond.
  using Responder = std::function<std::string(std::string_view query, Transport transport)>;

  DnsPort(asio::io_context& io, Responder respond) : io_(io), respond_(std::move(respond)), tcp_(io), udp_(io) {}

  // Port 0: any that is free for both.
  std::optional<net_real::Failure> Listen(const std::string& endpoint);
  // HOST:PORT, with the port that was chosen.
  std::string endpoint() const;

 private:
  std::error_code BindUdp();
  void AwaitDatagrams();
  // False if none has arrived.
  bool AnswerDatagram();

  asio::io_context& io_;
  const Responder respond_;
  net_real::Listener tcp_;
  asio::ip::udp::socket udp_;
  std::array<char, 4'096> datagram_ = {};
};

}  // namespace bramah::dns

#endif  // BRAMAH_CLI_DNS_DNS_PORT_H_
