#include "net_real/zk_client/zk_connection.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <system_error>
#include <utility>

#include "asio/buffer.hpp"
#include "core/base/problem.h"
#include "core/zk/jute.h"
#include "net_real/base/clock.h"
#include "net_real/transport/dialer.h"

namespace bramah::net_real {
namespace {

constexpr size_t kZkResponseBytesMax = 64 << 20;  // twice what a replica sends

}  // namespace

std::optional<Failure> ZkConnection::Open(const std::string& endpoint, const TlsDirectory* tls, Time deadline) {
  endpoint_ = endpoint;
  if (auto failure = Dial(deadline)) return failure;
  if (tls == nullptr) return std::nullopt;
  filter_ = std::make_unique<TlsFilter>(tls->current().context.get(), TlsFilter::End::kDials);
  while (!filter_->ready()) {
    if (auto failure = Exchange(deadline)) return failure;
  }
  if (filter_->PeerIdentity().replica != 0) return std::nullopt;
  return Unavailable("does not have the certificate of a replica", "check the address");
}

std::optional<Failure> ZkConnection::Dial(Time deadline) {
  std::optional<std::error_code> result;
  const auto dialer = std::make_shared<Dialer>(io_);
  dialer->Dial(endpoint_, deadline, [&](std::error_code error, asio::ip::tcp::socket socket) {
    result = error;
    socket_ = std::move(socket);
  });
  while (!result.has_value() && io_.run_one() > 0) continue;
  std::error_code error = result.value_or(asio::error::timed_out);
  if (!error) socket_.set_option(asio::ip::tcp::no_delay(true), error);
  if (!error) socket_.non_blocking(true, error);
  if (!error) return std::nullopt;
  return Unavailable("cannot be reached: " + error.message(), "check the address, and that its replica is running");
}

void ZkConnection::Send(std::string_view contents) {
  std::string frame;
  zk::JuteWriter(&frame).Text(contents);
  if (filter_ != nullptr) return filter_->Seal(frame);
  out_ += frame;
}

std::optional<Failure> ZkConnection::Receive(Time deadline, Duration silence_max, std::string* contents) {
  while (true) {
    zk::JuteReader in(in_);
    const auto size = static_cast<uint32_t>(in.Int());
    if (size > kZkResponseBytesMax) return Unavailable("does not speak ZooKeeper's protocol", "check the address");
    if (in.ok() && size <= in.rest().size()) {
      contents->assign(in.Raw(size));
      in_.erase(0, in_.size() - in.rest().size());
      return std::nullopt;
    }
    if (auto failure = Exchange(std::min(deadline, Now() + silence_max))) return failure;
  }
}

std::optional<Failure> ZkConnection::Exchange(Time deadline) {
  if (filter_ != nullptr) out_ += filter_->Sealed();
  std::array<char, 64 << 10> input;  // NOLINT(cppcoreguidelines-pro-type-member-init): the kernel fills it
  for (Duration left = deadline - Now(); left > 0; left = deadline - Now()) {
    std::error_code error;  // a failed write is followed by a failed read, but a TLS alert may come first
    if (!out_.empty()) out_.erase(0, socket_.write_some(asio::buffer(out_), error));
    const size_t got = socket_.read_some(asio::buffer(input), error);
    if (!error) return Decrypt({input.data(), got});
    if (error != asio::error::would_block && error != asio::error::interrupted) {
      return Unavailable("closed the connection",
                         "check with 'bramah status' that the cell has a master, and pass --tls exactly if it uses TLS");
    }
    pollfd ready{
        .fd = socket_.native_handle(), .events = static_cast<short>(out_.empty() ? POLLIN : POLLIN | POLLOUT), .revents = 0};
    poll(&ready, 1, static_cast<int>(std::min(left, kSecond) / kMillisecond) + 1);
  }
  return Unavailable("did not respond in time", "check with 'bramah status' that the cell has a master, or raise --timeout");
}

std::optional<Failure> ZkConnection::Decrypt(std::string_view bytes) {
  const auto take = [this](std::string_view plain) {
    in_.append(plain);
    return true;
  };
  if (filter_ == nullptr) {
    take(bytes);
    return std::nullopt;
  }
  const std::string fault = filter_->Open(bytes, take);
  if (fault.empty()) return std::nullopt;
  const Problem problem = Problem::FromLine(fault);
  return Unavailable("cannot be used: " + problem.cause, problem.remedy);
}

Failure ZkConnection::Unavailable(const std::string& what, const std::string& remedy) const {
  return {kExitUnavailable, "unavailable", "the ZooKeeper port " + endpoint_ + " " + what, remedy};
}

}  // namespace bramah::net_real
