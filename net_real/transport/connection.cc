#include "net_real/transport/connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <string>
#include <utility>

#include "asio/buffer.hpp"
#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "asio/write.hpp"
#include "core/wire/frame.h"
#include "net_real/base/endpoint.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

constexpr size_t kIdleBytes = 16 << 10;  // room that an empty queue keeps

// A machine that lost its power or its network says nothing, and TCP would wait for hours, or for a quarter of an hour if
// something is under way. So it is asked after half of `patience` in silence, and then three times more.
void NoticeVanishedPeer(int socket, Duration patience) {
  const auto set = [socket](int level, int option, Duration value) {
    const int number = static_cast<int>(std::max<Duration>(1, value));
    setsockopt(socket, level, option, &number, sizeof(number));
  };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, patience / 2 / kSecond);
  set(IPPROTO_TCP, TCP_KEEPINTVL, patience / 6 / kSecond);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, patience / kMillisecond);  // of what was sent and not acknowledged
}

// TCP doubles its pause between retransmissions, so an outage of the network would part the replicas for up to twice as long. A new
// connection gets through within a second. Clients and proxies leave a silent connection by their own rules.
void LimitRetransmissions(int socket, Duration longest) {
  const int milliseconds = static_cast<int>(longest / kMillisecond);
  setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &milliseconds, sizeof(milliseconds));
}

bool IsOfReplica(const v1::Hello& hello) {
  return (hello.role() == v1::Hello::PEER || hello.role() == v1::Hello::SERVER) && hello.proxy().empty();
}

}  // namespace

Encryption EncryptionOf(std::shared_ptr<TlsDirectory> tls, Handshakes* handshakes) {
  return {handshakes, [tls = std::move(tls)] {
            tls->Refresh(Now());
            return tls->current().context;
          }};
}

Connection::Connection(asio::io_context& io, ConnId id, ConnectionOwner* owner, std::shared_ptr<ConnectionShare> share)
    : id_(id), owner_(owner), share_(std::move(share)), io_(io), socket_(io), limit_(io), reader_(&share_->slots) {}

void Connection::Dial(std::string_view endpoint, const v1::Hello& hello) {
  EncodeFrame(MessageKind::kHello, hello, &filling_);
  between_replicas_ = IsOfReplica(hello);
  dialled_by_replica_ = hello.role() == v1::Hello::PEER;
  limit_.expires_at(ToTimePoint(Now() + kHandshakeMax));
  limit_.async_wait([self = shared_from_this()](std::error_code error) {
    if (!error && !self->up_) self->Fail(CloseReason::kUnreachable);
  });
  dialer_ = std::make_shared<Dialer>(io_);
  const auto done = [self = shared_from_this(), name = std::string(endpoint)](std::error_code error, tcp::socket socket) {
    const bool is_unknown = error == asio::error::host_not_found;
    const bool lacks_descriptor = error == asio::error::no_descriptors || error.value() == ENFILE;
    if (lacks_descriptor || (is_unknown && Lookup::LacksThread())) {
      const std::string what = lacks_descriptor ? "file descriptor" : "thread";
      return self->FailWith(Refusal(v1::NO_RESOURCES, "this process has no " + what + " left for " + name + "; raise its limit"));
    }
    if (is_unknown) {
      return self->FailWith(Refusal(v1::UNKNOWN_HOST, "the name in " + name + " does not resolve; check it and the resolver"));
    }
    error ? self->Fail(CloseReason::kUnreachable) : self->OnDialled(std::move(socket));
  };
  dialer_->Dial(endpoint, Now() + kHandshakeMax, done);
}

void Connection::OnDialled(tcp::socket socket) {
  if (owner_ == nullptr) return;
  std::shared_ptr<SSL_CTX> context = share_->encryption.handshakes == nullptr ? nullptr : share_->encryption.context();
  if (context == nullptr) return Begin(std::move(socket), {});
  const auto done = [weak = weak_from_this()](tcp::socket secured, Security security) {
    const std::shared_ptr<Connection> self = weak.lock();
    if (self == nullptr || self->owner_ == nullptr) return;
    if (security.fault.empty()) return self->Begin(std::move(secured), std::move(security));
    security.refused ? self->Mistrust(security.fault) : self->Fail(CloseReason::kUnreachable);
  };
  share_->encryption.handshakes->Dial(std::move(socket), std::move(context), weak_from_this(), done);  // limit_ keeps it alive
}

void Connection::Adopt(tcp::socket socket, const v1::Hello& hello, std::shared_ptr<void> place, Security security) {
  EncodeFrame(MessageKind::kHello, hello, &filling_);
  between_replicas_ = IsOfReplica(hello);
  place_ = std::move(place);
  queue_ = &asio::use_service<ClientQueue>(io_);
  limit_.expires_at(ToTimePoint(Now() + kHandshakeMax));
  limit_.async_wait([self = shared_from_this()](std::error_code error) {
    if (error || self->up_) return;
    self->queue_->Push([self] {  // behind a Hello that has come in time
      if (!self->up_) self->Fail(CloseReason::kStalled);
    });
  });
  Begin(std::move(socket), std::move(security));
}

void Connection::Begin(tcp::socket socket, Security security) {
  socket_ = std::move(socket);
  filter_ = std::move(security.filter);
  peer_ = std::move(security.peer);
  std::error_code ignored;
  socket_.set_option(tcp::no_delay(true), ignored);
  NoticeVanishedPeer(socket_.native_handle(), share_->limits.vanished);
  socket_.non_blocking(true, ignored);
  Flush();
  if (security.heard.empty()) return Read();
  asio::post(io_, [self = shared_from_this(), heard = std::move(security.heard)] {
    if (self->owner_ != nullptr) self->owner_->OnRead();
    self->Take(heard);
    if (self->socket_.is_open()) self->Read();
  });
}

// ----------------------------------------------------------------------------------------------------------------- reading

void Connection::Read() {
  socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](std::error_code error) {
    if (error) return;
    self->queue_ == nullptr ? self->TakeInput() : self->queue_->Push([self] { self->TakeInput(); });
  });
}

void Connection::TakeInput() {
  std::error_code error;
  const size_t got = socket_.read_some(asio::buffer(share_->input), error);
  if (error == asio::error::would_block || error == asio::error::interrupted) return Read();
  if (error) return owner_ == nullptr ? Release() : Fail(up_ ? CloseReason::kPeerClosed : CloseReason::kUnreachable);
  // What a peer says that was sent away is read all the same: unread bytes would turn the close into a reset, and that takes from
  // the peer what it has not read yet.
  heard_ = true;
  if (owner_ != nullptr) owner_->OnRead();
  if (owner_ != nullptr) Open({share_->input.data(), got});
  if (socket_.is_open()) Read();
}

void Connection::Open(std::string_view bytes) {
  if (filter_ == nullptr) return Take(bytes);
  const std::string fault = filter_->Open(bytes, [this](std::string_view plain) {
    Take(plain);
    return owner_ != nullptr;
  });
  if (owner_ == nullptr) return;
  fault.empty() ? Flush() : Mistrust(fault);  // the encryption may have to say something itself
}

void Connection::Take(std::string_view bytes) {
  if (owner_ == nullptr) return;
  const auto take = [this](const Message& message) { return TakeMessage(message); };
  const std::string_view fault = reader_.Read(bytes, take);
  if (!fault.empty()) Fail(CloseReason::kMalformed, std::string(fault));
}

bool Connection::TakeMessage(const Message& message) {
  finished_ = true;
  const v1::Hello* hello = up_ ? nullptr : message.As<v1::Hello>();
  if (hello != nullptr) member_ = hello->member();
  if (IsCut()) return true;
  share_->followed = hello == nullptr && reader_.followed();
  hello == nullptr ? owner_->OnMessage(id_, message) : TakeHello(*hello);
  share_->followed = false;
  return owner_ != nullptr;
}

void Connection::TakeHello(const v1::Hello& hello) {
  const bool is_any = peer_.has_value() && peer_->is_any_replica();
  if (share_->only_replicas && peer_.has_value() && !is_any && (peer_->replica == 0 || peer_->replica != hello.member())) {
    return Mistrust(
        "the peer's certificate does not match the replica it claims to be; check the endpoint, and which process listens there");
  }
  up_ = true;
  if (dialer_ != nullptr) dialer_->Greeted(hello);
  limit_.cancel();
  client_ = hello.role() == v1::Hello::CLIENT;
  const bool replica = hello.role() == v1::Hello::PEER || hello.role() == v1::Hello::SERVER;
  if (replica) queue_ = nullptr;
  if (dialled_by_replica_) LimitRetransmissions(socket_.native_handle(), std::min(kHandshakeMax, share_->limits.vanished));
  between_replicas_ = between_replicas_ && IsOfReplica(hello);
  reader_.Trust(!replica ? Sender::kClient : TakesLargeFrames() ? Sender::kLargeReplica : Sender::kReplica);
  std::error_code error;
  const tcp::endpoint from = socket_.remote_endpoint(error);
  v1::Hello said = hello;
  if (is_any && hello.true_member() != 0) said.set_member(hello.true_member());
  said.set_address(error ? "" : FormatEndpoint({from.address().to_string(), from.port()}));
  owner_->OnUp(id_, said);
}

Connection::Quiet Connection::Look(Time now) {
  if (std::exchange(heard_, false)) heard_at_ = now;
  if (std::exchange(finished_, false) || !reader_.unfinished()) begun_at_ = now;
  return {now - heard_at_, now - begun_at_};
}

// ----------------------------------------------------------------------------------------------------------------- writing

void Connection::CountUnread() {
  const size_t unread = owner_ != nullptr && client_ ? this->unread() : 0;
  share_->unread += unread - std::exchange(counted_, unread);
}

void Connection::Queue(std::string_view frame) {
  if (owner_ == nullptr || overflowed_ || IsCut()) return;
  filling_.append(frame);
  CountUnread();
  const auto kind = static_cast<MessageKind>(frame.size() > kFrameHeaderBytes ? frame[kFrameHeaderBytes] : 0);
  if (kind == MessageKind::kRelay) relays_ = true;
  const size_t most = relays_ ? share_->limits.unread_relayed : share_->limits.unread;
  if (unread() <= most + (TakesLargeFrames() ? kLargeFrameLengthMax : 0)) return;
  overflowed_ = true;
  filling_.clear();
  asio::post(socket_.get_executor(), [self = shared_from_this()] {
    self->Fail(CloseReason::kStalled, "too many responses are unread; read them, or send fewer requests at a time");
  });
}

void Connection::Flush() {
  if (!writing_.empty() || !socket_.is_open()) return;
  if (filter_ == nullptr) {
    std::swap(writing_, filling_);
  } else {
    filter_->Seal(std::exchange(filling_, std::string()));
    writing_ = filter_->Sealed();
  }
  if (writing_.empty()) return;
  asio::async_write(socket_, asio::buffer(writing_), [self = shared_from_this()](std::error_code error, size_t) {
    if (!error) return self->OnWritten();
    self->owner_ == nullptr ? self->Release() : self->Fail(CloseReason::kPeerClosed);
  });
}

void Connection::FlushInTurn() {
  queue_ == nullptr ? Flush() : queue_->Push([self = shared_from_this()] { self->Flush(); });
}

void Connection::OnWritten() {
  writing_.clear();
  if (writing_.capacity() > kIdleBytes) writing_.shrink_to_fit();
  CountUnread();
  Flush();
  std::error_code ignored;
  if (owner_ == nullptr && writing_.empty()) socket_.shutdown(tcp::socket::shutdown_send, ignored);
}

// ----------------------------------------------------------------------------------------------------------------- the end

void Connection::Close() {
  if (owner_ == nullptr) return;
  owner_ = nullptr;
  CountUnread();
  if (dialer_ != nullptr) dialer_->Cancel();
  if (!socket_.is_open()) return Release();
  limit_.expires_at(ToTimePoint(Now() + kFarewellMax));
  limit_.async_wait([self = shared_from_this()](std::error_code error) {
    if (!error) self->Release();
  });
  Flush();
  std::error_code ignored;
  if (writing_.empty()) socket_.shutdown(tcp::socket::shutdown_send, ignored);
}

v1::Farewell Refusal(v1::Code code, const std::string& reason) {
  v1::Farewell why;
  why.set_code(code);
  why.set_reason(reason);
  return why;
}

void Connection::Close(const v1::Farewell& why) {
  if (owner_ != nullptr) filling_.clear();
  if (owner_ != nullptr && up_) EncodeFrame(MessageKind::kFarewell, why, &filling_);
  Close();
}

void Connection::Fail(CloseReason why, const std::string& reason) {
  if (owner_ == nullptr) return;
  ConnectionOwner* owner = owner_;
  const v1::Code code = why == CloseReason::kMalformed ? v1::MALFORMED : v1::LIMIT_REACHED;
  reason.empty() ? Close() : Close(Refusal(code, reason));
  if (why == CloseReason::kPeerClosed || why == CloseReason::kUnreachable) Release();
  owner->OnDown(id_, why);
}

void Connection::Mistrust(const std::string& reason) { FailWith(Refusal(v1::CERTIFICATE_REFUSED, reason)); }

void Connection::FailWith(const v1::Farewell& refusal) {
  if (owner_ == nullptr) return;
  ConnectionOwner* owner = owner_;
  Close();
  share_->refusal = &refusal;
  owner->OnDown(id_, CloseReason::kUnreachable);
  share_->refusal = nullptr;
}

void Connection::Release() {
  std::error_code ignored;
  limit_.cancel();
  socket_.close(ignored);
  place_.reset();
}

}  // namespace bramah::net_real
