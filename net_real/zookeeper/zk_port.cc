#include "net_real/zookeeper/zk_port.h"

#include <openssl/sha.h>

#include <vector>

#include "net_real/base/endpoint.h"

namespace bramah::net_real {
namespace {

// A listener on "::" sees IPv4 clients as mapped addresses, which `ip` ACLs would not match.
std::string AddressOfClient(const asio::ip::tcp::socket& socket) {
  std::error_code error;
  const asio::ip::tcp::endpoint from = socket.remote_endpoint(error);
  asio::ip::address address = from.address();
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
  return error ? "" : FormatEndpoint({address.to_string(), from.port()});
}

}  // namespace

std::string Sha1(std::string_view bytes) {
  std::string digest(SHA_DIGEST_LENGTH, '\0');
  SHA1(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()));
  return digest;
}

std::optional<Failure> ZkPort::Bind(const std::string& endpoint, bool exposed, const Listener& main) {
  listener_.CountWith(main);
  std::optional<Failure> failure = listener_.Bind(io_, endpoint, exposed, "--zookeeper");
  if (!failure.has_value()) endpoint_ = endpoint.substr(0, endpoint.rfind(':') + 1) + std::to_string(port());
  return failure;
}

std::optional<Failure> ZkPort::Listen(size_t open_max) {
  return listener_.Listen(open_max, [this](asio::ip::tcp::socket socket, std::shared_ptr<void> place) {
    if (tls_ == nullptr) return Admit(std::move(socket), std::move(place), {});
    const auto admit = [this, place = std::move(place)](asio::ip::tcp::socket secured, Security security) {
      Admit(std::move(secured), place, std::move(security));
    };
    tls_->Accept(std::move(socket), admit, TlsFilter::End::kAcceptsZooKeeper);
  });
}

void ZkPort::Stop() {
  listener_.Close();
  while (!sockets_.empty()) Close(sockets_.begin()->first);
}

void ZkPort::Admit(asio::ip::tcp::socket socket, std::shared_ptr<void> place, Security security) {
  const ConnId conn(std::exchange(next_conn_, next_conn_ + 2));
  const bool certified = security.peer.has_value();
  v1::Hello hello;
  hello.set_role(v1::Hello::CLIENT);
  hello.set_address(AddressOfClient(socket));
  hello.set_principal(certified ? security.peer->principal : PlaintextPrincipal());
  if (hello.address().empty() || hello.principal().empty()) return;  // it is gone, or has the certificate of a replica
  if (tls_ != nullptr && plaintext_principal_.empty() && tls_->Enter(conn, hello, certified).has_value()) return;
  const auto take = [this, conn](std::string_view data, uint64_t consumed, bool close, const v1::SaslStep* step) {
    Take(conn, data, consumed, close, step);
  };
  const auto client = std::make_shared<ZkSocket>(io_, std::move(socket), std::move(place), std::move(security),
                                                 NewSaslFilter(hello.address()), take);
  sockets_[conn] = client;
  client->Start();
  const Proven proven{ReplicaId(), hello.principal()};
  feed_(ConnUp{conn, &hello, certified ? &proven : nullptr, /*zookeeper=*/true});
}

std::unique_ptr<SaslFilter> ZkPort::NewSaslFilter(const std::string& address) {
  if (sasl_ == nullptr) return nullptr;
  const auto refused = [this, address](const Problem& refusal) { refusals_->Add(Now(), address, refusal); };
  return std::make_unique<SaslFilter>(sasl_->Begin(), refused);
}

void ZkPort::Take(ConnId conn, std::string_view data, uint64_t consumed, bool close, const v1::SaslStep* step) {
  if (close) {
    Close(conn);
    return feed_(ConnDown{conn});
  }
  segment_.mutable_data()->assign(data);
  segment_.set_consumed(consumed);
  segment_.clear_sasl();
  if (step != nullptr) *segment_.add_sasl() = *step;
  feed_(Deliver{conn, {MessageKind::kZkSegment, &segment_}, UnixMilliseconds()});
}

void ZkPort::Send(ConnId conn, const v1::ZkSegment& segment) {
  const auto found = sockets_.find(conn);
  if (found != sockets_.end()) found->second->Send(segment);
}

void ZkPort::Close(ConnId conn) {
  const auto gone = sockets_.extract(conn);
  if (gone.empty()) return;
  if (tls_ != nullptr) tls_->Leave(conn);
  gone.mapped()->Close();
}

bool ZkPort::RejectsPlaintext() const {
  return tls_ != nullptr && plaintext_principal_.empty() && !tls_->JudgePlaintext(/*dialled=*/false).empty();
}

void ZkPort::LookAtCertificates(std::chrono::system_clock::time_point now) {
  std::vector<ConnId> unwelcome;
  for (const auto& [conn, client] : sockets_) {
    if (client->peer() == nullptr ? RejectsPlaintext() : !tls_->Judge(*client->peer(), now).empty()) unwelcome.push_back(conn);
  }
  for (const ConnId conn : unwelcome) Take(conn, {}, 0, /*close=*/true);
}

void ZkPort::Report(v1::ZooKeeperState& state) const {
  state.set_endpoint(endpoint_);
  if (!RejectsPlaintext()) state.set_plaintext_principal(PlaintextPrincipal());
}

}  // namespace bramah::net_real
