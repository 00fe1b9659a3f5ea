#include "net_real/zookeeper/zk_socket.h"

#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <utility>

#include "asio/buffer.hpp"
#include "asio/post.hpp"
#include "core/zk/protocol.h"

namespace bramah::net_real {
namespace {

constexpr Duration kZkLinger = kSecond;
constexpr size_t kZkIdleBytes = 16 << 10;  // room that an empty queue keeps
constexpr int kZkUnsentBytesMax = 128 << 10;

bool IsTransient(const std::error_code& error) { return error == asio::error::would_block || error == asio::error::interrupted; }

}  // namespace

ZkSocket::ZkSocket(asio::io_context& io, asio::ip::tcp::socket socket, std::shared_ptr<void> place, Security security,
                   std::unique_ptr<SaslFilter> sasl, Take take)
    : socket_(std::move(socket)),
      linger_(io),
      queue_(asio::use_service<ClientQueue>(io)),
      place_(std::move(place)),
      security_(std::move(security)),
      sasl_(std::move(sasl)),
      take_(std::move(take)) {
  std::error_code ignored;
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
  socket_.non_blocking(true, ignored);
  // Without it the kernel takes megabytes at once, and a slow reader shows no progress for as long.
  setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &kZkUnsentBytesMax, sizeof(kZkUnsentBytesMax));
}

void ZkSocket::Start() {
  reading_ = true;
  asio::post(socket_.get_executor(), [self = shared_from_this()] {
    self->Deliver(std::exchange(self->security_.heard, std::string()));
    self->reading_ = false;
    self->AwaitInput();
  });
}

// After Close it reads on: unread bytes would turn the close into a reset, which takes from the client what it has not read yet.
void ZkSocket::AwaitInput() {
  if (!socket_.is_open() || (!closed_ && unconsumed_ >= zk::kWindowBytes) || std::exchange(reading_, true)) return;
  socket_.async_wait(asio::ip::tcp::socket::wait_read, [self = shared_from_this()](std::error_code error) {
    self->queue_.Push([self, error] {
      if (!error && self->socket_.is_open()) self->Read();
      self->reading_ = false;
      self->AwaitInput();
    });
  });
}

void ZkSocket::Read() {
  std::array<char, 64 << 10> input;  // NOLINT(cppcoreguidelines-pro-type-member-init): the kernel fills it
  std::error_code error;
  const size_t got = socket_.read_some(asio::buffer(input), error);
  if (IsTransient(error)) return;
  if (error) return Fail();
  if (closed_) return;
  if (security_.filter == nullptr) return Deliver({input.data(), got});
  std::string plain;
  const std::string fault = security_.filter->Open({input.data(), got}, [&plain](std::string_view part) {
    plain.append(part);
    return true;
  });
  out_ += security_.filter->Sealed();  // the encryption may have to say something itself
  Deliver(plain);
  if (!fault.empty()) EndTls();
  Write();
  if (!fault.empty() || out_.size() >= 16 * zk::kWindowBytes) Fail();
}

void ZkSocket::Deliver(std::string_view plain) {
  if (closed_ || plain.empty()) return;
  const auto pass = [this](std::string_view bytes, const v1::SaslStep* step) {
    unconsumed_ += bytes.size();
    if (!closed_) take_(bytes, 0, false, step);
  };
  sasl_ == nullptr ? pass(plain, nullptr) : sasl_->Pass(plain, pass);
}

void ZkSocket::EndTls() {
  if (security_.filter == nullptr) return;
  security_.filter->Shutdown();
  out_ += security_.filter->Sealed();
}

void ZkSocket::Send(const v1::ZkSegment& segment) {
  unconsumed_ -= std::min(unconsumed_, segment.consumed());
  unreported_ += segment.data().size();
  if (security_.filter != nullptr) security_.filter->Seal(segment.data());
  out_ += security_.filter == nullptr ? segment.data() : security_.filter->Sealed();
  Write();
  AwaitInput();
}

void ZkSocket::Write() {
  if (writing_ || !socket_.is_open()) return;
  std::error_code error;
  if (!out_.empty()) out_.erase(0, socket_.write_some(asio::buffer(out_), error));
  if (error && !IsTransient(error)) return asio::post(socket_.get_executor(), [self = shared_from_this()] { self->Fail(); });
  ReportProgress();
  if (!out_.empty()) {
    writing_ = true;
    return socket_.async_wait(asio::ip::tcp::socket::wait_write, [self = shared_from_this()](std::error_code cancelled) {
      self->writing_ = false;
      if (!cancelled) self->Write();
    });
  }
  if (out_.capacity() > kZkIdleBytes) out_.shrink_to_fit();
  if (closed_) socket_.shutdown(asio::ip::tcp::socket::shutdown_send, error);
}

// Encryption only adds bytes, so at least the difference has left.
void ZkSocket::ReportProgress() {
  const uint64_t consumed = unreported_ - std::min<uint64_t>(unreported_, out_.size());
  if (!zk::DriverReports(consumed, unconsumed_)) return;
  unreported_ -= consumed;
  asio::post(socket_.get_executor(), [self = shared_from_this(), consumed] {
    if (!self->closed_) self->take_({}, consumed, false, nullptr);
  });
}

void ZkSocket::Close() {
  if (std::exchange(closed_, true)) return;
  linger_.expires_at(ToTimePoint(Now() + kZkLinger));
  linger_.async_wait([self = shared_from_this()](std::error_code cancelled) {
    if (!cancelled) self->Release();
  });
  EndTls();
  Write();
  AwaitInput();
}

void ZkSocket::Fail() {
  Release();
  if (!std::exchange(closed_, true)) take_({}, 0, true, nullptr);
}

void ZkSocket::Release() {
  std::error_code ignored;
  linger_.cancel();
  socket_.close(ignored);
  place_.reset();
}

}  // namespace bramah::net_real
