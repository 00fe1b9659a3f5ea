#include "net_real/transport/listener.h"

#include <cerrno>
#include <utility>
#include <vector>

#include "asio/error.hpp"
#include "net_real/base/endpoint.h"
#include "net_real/transport/listen_address.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

constexpr int kAcceptsPerRound = 128;  // as many as the sockets that a round of the event loop reads
// The kernel's queue has to drain within the clients' dial timeout, or only abandoned connections are accepted. The kernel drops
// further dials at no cost to this process, and their clients retry [D-106].
constexpr int kBacklog = 4 * kAcceptsPerRound;
constexpr Duration kCrowdPause = 5 * kMillisecond;
constexpr Duration kErrorPause = 100 * kMillisecond;

Failure Exposed(const std::string& endpoint, const tcp::endpoint& address) {
  return {
      kExitConfig, "bad_configuration",
      endpoint + " is " + address.address().to_string() + ", which other machines can reach, and connections are not encrypted",
      "pass a certificate directory with --tls, or accept the risk with --plaintext"};
}

std::string OnlyHere(const std::string& host, const tcp::endpoint& address) {
  return host + " is " + address.address().to_string() +
         " on this machine, so other machines cannot reach this replica; correct /etc/hosts" +
         " or pass --listen ADDRESS:" + std::to_string(address.port());
}

}  // namespace

Failure CannotListen(const std::string& endpoint, const std::string& option, const std::error_code& error) {
  const bool taken = error.value() == EADDRINUSE;
  return {
      kExitConfig, taken ? "port_in_use" : "cannot_listen", "cannot listen on " + endpoint + ": " + error.message(),
      taken ? "stop the process that uses the port, or pass another " + option : "pass a " + option + " that this machine owns"};
}

std::optional<Failure> Listener::Bind(asio::io_context& io, const std::string& endpoint, bool exposed, const char* option) {
  endpoint_ = endpoint;
  option_ = option;
  const std::optional<HostPort> parsed = ParseEndpoint(endpoint);
  std::error_code error = asio::error::invalid_argument;
  if (!parsed.has_value()) return CannotListen(endpoint, option_, error);
  const std::vector<tcp::endpoint> addresses = AddressesToListen(io, *parsed, error);
  for (const tcp::endpoint& address : addresses) {
    if (!exposed && !address.address().is_loopback()) return Exposed(endpoint, address);
    error = BindTo(address);
    // An address that this machine lacks is passed over. One whose port is taken is not: others would find that process.
    if (error == asio::error::address_in_use) break;
    if (!error) {
      if (IsUnexpectedLoopback(*parsed, address.address())) warning_ = OnlyHere(parsed->host, address);
      return std::nullopt;
    }
  }
  return CannotListen(endpoint, option_, error);
}

std::error_code Listener::BindTo(const tcp::endpoint& address) {
  std::error_code error;
  if (acceptor_.is_open()) acceptor_.close(error);
  acceptor_.open(address.protocol(), error);
  if (!error) acceptor_.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) acceptor_.bind(address, error);
  return error;
}

asio::ip::address Listener::address() const {
  std::error_code ignored;
  return acceptor_.local_endpoint(ignored).address();
}

uint16_t Listener::port() const {
  std::error_code ignored;
  return acceptor_.local_endpoint(ignored).port();
}

std::optional<Failure> Listener::Listen(size_t open_max, Taken taken) {
  open_max_ = open_max;
  taken_ = std::move(taken);
  std::error_code error;
  acceptor_.listen(kBacklog, error);
  if (!error) acceptor_.non_blocking(true, error);
  if (error) return CannotListen(endpoint_, option_, error);
  AcceptNext();
  return std::nullopt;
}

void Listener::Close() {
  std::error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
}

void Listener::AcceptNext() {
  // Those whom there is no room for leave soon, and who has not said Hello yet has little time.
  if (IsCrowded()) return AcceptAfter(kCrowdPause);
  acceptor_.async_accept([this](std::error_code error, tcp::socket socket) {
    if (error == asio::error::operation_aborted) return;
    if (error) return AcceptAfter(kErrorPause);  // out of descriptors or memory, most likely: they come back
    taken_(std::move(socket), places_);
    queue_->Push([this, alive = std::weak_ptr<char>(alive_)] {
      if (alive.expired() || !acceptor_.is_open()) return;
      AcceptQueued();
      AcceptNext();
    });
  });
}

// Keeps the wait in the kernel's queue below the clients' dial timeout when rounds of the event loop are long.
void Listener::AcceptQueued() {
  for (int accepted = 1; accepted < kAcceptsPerRound && !IsCrowded(); ++accepted) {
    std::error_code error;
    tcp::socket socket = acceptor_.accept(error);
    if (error) return;
    taken_(std::move(socket), places_);
  }
}

void Listener::AcceptAfter(Duration pause) {
  pause_.expires_at(ToTimePoint(Now() + pause));
  pause_.async_wait([this](std::error_code cancelled) {
    if (!cancelled && acceptor_.is_open()) AcceptNext();
  });
}

}  // namespace bramah::net_real
