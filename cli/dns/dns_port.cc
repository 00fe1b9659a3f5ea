#include "cli/dns/dns_port.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <memory>

#include "asio/read.hpp"
#include "asio/write.hpp"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"

namespace bramah::dns {
namespace {

constexpr size_t kDnsConnectionsMax = 512;
constexpr Duration kExchangeWithin = 5 * kSecond;  // from the end of one response to the end of the next
constexpr int kDatagramsPerTurn = 64;
constexpr int kReceiveBufferBytes = 4 << 20;
constexpr int kPortAttempts = 10;

// Keeps the source address, but lets the routing table choose the interface. Only a link-local address needs its own.
void ClearInterface(cmsghdr* control) {
  if (control == nullptr) return;
  if (control->cmsg_level == IPPROTO_IP) return void(reinterpret_cast<in_pktinfo*>(CMSG_DATA(control))->ipi_ifindex = 0);
  auto* const info = reinterpret_cast<in6_pktinfo*>(CMSG_DATA(control));
  if (!IN6_IS_ADDR_LINKLOCAL(&info->ipi6_addr)) info->ipi6_ifindex = 0;
}

// One TCP client: a length of two bytes and a query, then the same of the response, and again.
class DnsConnection : public std::enable_shared_from_this<DnsConnection> {
 public:
  DnsConnection(asio::ip::tcp::socket socket, std::shared_ptr<void> place, const DnsPort::Responder& respond)
      : socket_(std::move(socket)), place_(std::move(place)), respond_(respond), deadline_(socket_.get_executor()) {
    std::error_code ignored;
    socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
  }

  void ReadLength() {
    deadline_.expires_at(net_real::ToTimePoint(net_real::Now() + kExchangeWithin));
    deadline_.async_wait([weak = weak_from_this()](std::error_code cancelled) {
      if (const std::shared_ptr<DnsConnection> self = cancelled ? nullptr : weak.lock()) self->socket_.close(cancelled);
    });
    asio::async_read(socket_, asio::buffer(&length_, sizeof length_), Then(&DnsConnection::ReadQuery));
  }

 private:
  // After an error nothing holds the connection any more.
  std::function<void(std::error_code, size_t)> Then(void (DnsConnection::*next)()) {
    return [self = shared_from_this(), next](std::error_code error, size_t) {
      if (!error) std::invoke(next, *self);
    };
  }

  void ReadQuery() {
    message_.resize(ntohs(length_));
    asio::async_read(socket_, asio::buffer(message_), Then(&DnsConnection::WriteResponse));
  }

  void WriteResponse() {
    message_ = respond_(message_, Transport::kTcp);
    if (message_.empty()) return;
    length_ = htons(static_cast<uint16_t>(message_.size()));
    const std::array<asio::const_buffer, 2> parts = {asio::buffer(&length_, sizeof length_), asio::buffer(message_)};
    asio::async_write(socket_, parts, Then(&DnsConnection::ReadLength));
  }

  asio::ip::tcp::socket socket_;
  const std::shared_ptr<void> place_;
  const DnsPort::Responder& respond_;
  net_real::BootTimer deadline_;
  uint16_t length_ = 0;  // in network order
  std::string message_;
};

}  // namespace

std::optional<net_real::Failure> DnsPort::Listen(const std::string& endpoint) {
  const bool any_port = net_real::ParseEndpoint(endpoint).value_or(net_real::HostPort()).port == 0;
  for (int attempt = 1;; ++attempt) {
    if (std::optional<net_real::Failure> failure = tcp_.Bind(io_, endpoint, /*exposed=*/true)) return failure;
    const std::error_code error = BindUdp();
    if (!error) break;
    if (!any_port || attempt == kPortAttempts) return net_real::CannotListen(endpoint + " (UDP)", "--listen", error);
  }
  AwaitDatagrams();
  return tcp_.Listen(kDnsConnectionsMax, [this](asio::ip::tcp::socket socket, std::shared_ptr<void> place) {
    std::make_shared<DnsConnection>(std::move(socket), std::move(place), respond_)->ReadLength();
  });
}

std::string DnsPort::endpoint() const { return net_real::FormatEndpoint({tcp_.address().to_string(), tcp_.port()}); }

std::error_code DnsPort::BindUdp() {
  const asio::ip::udp::endpoint address(tcp_.address(), tcp_.port());
  std::error_code error;
  udp_.close(error);
  udp_.open(address.protocol(), error);
  if (!error) udp_.bind(address, error);
  if (error) return error;
  // On a wildcard address, a response has to leave from the address that was asked.
  const int on = address.address().is_unspecified() ? 1 : 0;
  const bool v4 = address.address().is_v4();
  setsockopt(udp_.native_handle(), v4 ? IPPROTO_IP : IPPROTO_IPV6, v4 ? IP_PKTINFO : IPV6_RECVPKTINFO, &on, sizeof on);
  udp_.set_option(asio::socket_base::receive_buffer_size(kReceiveBufferBytes), error);
  return error;
}

void DnsPort::AwaitDatagrams() {
  udp_.async_wait(asio::ip::udp::socket::wait_read, [this](std::error_code cancelled) {
    if (cancelled) return;
    for (int left = kDatagramsPerTurn; left > 0 && AnswerDatagram();) --left;
    AwaitDatagrams();
  });
}

// The response goes out with the address and the control data of the query. If it cannot, the client asks again.
bool DnsPort::AnswerDatagram() {
  sockaddr_storage client{};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo))> control{};
  iovec bytes{datagram_.data(), datagram_.size()};
  msghdr header{&client, sizeof client, &bytes, 1, control.data(), control.size(), 0};
  const ssize_t size = recvmsg(udp_.native_handle(), &header, MSG_DONTWAIT);
  if (size < 0) return false;
  std::string response = respond_({datagram_.data(), static_cast<size_t>(size)}, Transport::kUdp);
  bytes = {response.data(), response.size()};
  ClearInterface(CMSG_FIRSTHDR(&header));
  if (!response.empty()) sendmsg(udp_.native_handle(), &header, MSG_DONTWAIT);
  return true;
}

}  // namespace bramah::dns
