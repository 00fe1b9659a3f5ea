// ZkPort: the second listener of a replica, for ZooKeeper clients. It finds out who each client is, and feeds the core with its
// connections and bytes. With certificates it follows the same mode, renewal and revocation as the main port.
#ifndef BRAMAH_NET_REAL_ZOOKEEPER_ZK_PORT_H_
#define BRAMAH_NET_REAL_ZOOKEEPER_ZK_PORT_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "asio/io_context.hpp"
#include "core/api/step.h"
#include "net_real/base/failure.h"
#include "net_real/policy/server_tls.h"
#include "net_real/sasl/refusal_log.h"
#include "net_real/sasl/sasl_server.h"
#include "net_real/transport/listener.h"
#include "net_real/zookeeper/zk_socket.h"

namespace bramah::net_real {

// For zk::Options.
std::string Sha1(std::string_view bytes);

class ZkPort {
 public:
  // `plaintext_principal`: of clients without a certificate, whom it lets in even if the mode is `require`; empty: they are
  // "zookeeper", and follow the mode. `tls` may be null, and outlives the port.
  ZkPort(asio::io_context& io, std::string plaintext_principal, ServerTls* tls, std::function<void(const Input&)> feed)
      : io_(io), listener_(io), plaintext_principal_(std::move(plaintext_principal)), tls_(tls), feed_(std::move(feed)) {}
  ZkPort(const ZkPort&) = delete;
  ~ZkPort() { Stop(); }

  // Offers SASL to the clients that connect from now on. `server` outlives the port. `log` gets the causes of failed
  // exchanges, unescaped.
  void OfferSasl(SaslServer& server, std::function<void(const std::string&)> log) {
    sasl_ = &server;
    refusals_.emplace(std::move(log));
  }

  // As Listener; its connections count towards the limit of `main`.
  std::optional<Failure> Bind(const std::string& endpoint, bool exposed, const Listener& main);
  std::optional<Failure> Listen(size_t open_max);
  uint16_t port() const { return listener_.port(); }
  void Stop();

  // Both do nothing if `conn` is not one of this port's.
  void Send(ConnId conn, const v1::ZkSegment& segment);
  void Close(ConnId conn);

  // Disconnects the clients that the certificates or the mode no longer admit.
  void LookAtCertificates(std::chrono::system_clock::time_point now);
  void Report(v1::ZooKeeperState& state) const;

 private:
  void Admit(asio::ip::tcp::socket socket, std::shared_ptr<void> place, Security security);
  void Take(ConnId conn, std::string_view data, uint64_t consumed, bool close, const v1::SaslStep* step = nullptr);
  std::unique_ptr<SaslFilter> NewSaslFilter(const std::string& address);
  bool RejectsPlaintext() const;
  std::string PlaintextPrincipal() const { return plaintext_principal_.empty() ? "zookeeper" : plaintext_principal_; }

  asio::io_context& io_;
  Listener listener_;
  std::string endpoint_;
  const std::string plaintext_principal_;
  ServerTls* const tls_;
  const std::function<void(const Input&)> feed_;
  SaslServer* sasl_ = nullptr;  // null: SASL is off
  std::optional<RefusalLog> refusals_;
  std::map<ConnId, std::shared_ptr<ZkSocket>> sockets_;
  uint64_t next_conn_ = uint64_t{1} << 62;  // even, as all that are accepted, and far from those of the main port
  v1::ZkSegment segment_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_ZOOKEEPER_ZK_PORT_H_
