#include "net_real/transport/dialer.h"

#include <fcntl.h>

#include <string>
#include <utility>

#include "asio/error.hpp"
#include "asio/post.hpp"
#include "net_real/base/endpoint.h"

namespace bramah::net_real {

using asio::ip::tcp;

Dialer::Dialer(asio::io_context& io) : io_(io), socket_(io), limit_(io) {}

void Dialer::Dial(std::string_view endpoint, Time deadline, Done done) {
  const std::optional<HostPort> target = ParseEndpoint(endpoint);
  if (!target.has_value()) return DialAny({}, deadline, std::move(done));
  std::error_code error;
  const asio::ip::address address = asio::ip::make_address(target->host, error);
  if (!error) return DialAny({{address, target->port}}, deadline, std::move(done));
  done_ = std::move(done);
  name_ = target->host;
  deadline_ = deadline;
  const auto go_on = [self = shared_from_this(), port = target->port](const auto& /*answer or error*/) { self->DialChosen(port); };
  const Duration patience = Lookup::Patience(name_);
  lookup_.emplace(io_, name_, go_on);
  if (patience == kNever) return;
  limit_.expires_at(ToTimePoint(Now() + patience));
  limit_.async_wait(go_on);
}

void Dialer::DialChosen(uint16_t port) {
  if (!lookup_.has_value()) return;
  lookup_.reset();
  limit_.cancel();
  std::vector<tcp::endpoint> targets;
  for (const asio::ip::address& address : Lookup::Choose(name_)) targets.emplace_back(address, port);
  DialAny(std::move(targets), deadline_, std::move(done_));
}

void Dialer::Greeted(const v1::Hello& peer) const {
  if (!name_.empty() && tried_ > 0) Lookup::Reached(name_, targets_[tried_ - 1].address(), peer);
}

void Dialer::DialAny(std::vector<tcp::endpoint> targets, Time deadline, Done done) {
  targets_ = std::move(targets);
  deadline_ = deadline;
  done_ = std::move(done);
  const std::error_code none = targets_.empty() ? std::error_code(asio::error::host_not_found) : asio::error::timed_out;
  asio::post(io_, [self = shared_from_this(), none] { self->TryNext(none); });
}

void Dialer::TryNext(std::error_code last) {
  if (done_ == nullptr) return;
  const Time now = Now();
  if (tried_ == targets_.size() || now >= deadline_) return Finish(last);
  const Duration share = (deadline_ - now) / static_cast<Duration>(targets_.size() - tried_);
  const tcp::endpoint target = targets_[tried_++];
  std::error_code error;
  socket_ = tcp::socket(io_);
  socket_.open(target.protocol(), error);
  if (error) return TryNext(error);
  // A command that runs under a lock must not keep the session's stream open.
  fcntl(socket_.native_handle(), F_SETFD, FD_CLOEXEC);
  limit_.expires_at(ToTimePoint(now + share));
  limit_.async_wait([self = shared_from_this(), tried = tried_](std::error_code cancelled) {
    std::error_code ignored;
    if (!cancelled && self->tried_ == tried) self->socket_.close(ignored);
  });
  socket_.async_connect(target, [self = shared_from_this()](std::error_code failed) {
    self->limit_.cancel();
    if (failed || !self->socket_.is_open()) return self->TryNext(failed ? failed : asio::error::timed_out);
    if (!IsConnectedToItself(self->socket_)) return self->Finish({});
    std::error_code ignored;
    self->socket_.set_option(asio::socket_base::linger(true, 0), ignored);  // the port is free at once
    self->socket_.close(ignored);
    self->TryNext(asio::error::connection_refused);
  });
}

void Dialer::Finish(std::error_code error) {
  if (done_ != nullptr) std::exchange(done_, nullptr)(error, std::move(socket_));
}

void Dialer::Cancel() {
  done_ = nullptr;
  lookup_.reset();
  limit_.cancel();
  std::error_code ignored;
  socket_.close(ignored);
}

bool IsConnectedToItself(const tcp::socket& socket) {
  std::error_code error;
  const tcp::endpoint near = socket.local_endpoint(error);
  if (error) return false;
  const tcp::endpoint far = socket.remote_endpoint(error);
  return !error && near == far;
}

}  // namespace bramah::net_real
