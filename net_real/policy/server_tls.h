// ServerTls: what a replica does about certificates while it runs: takes new files, warns before its own ends, sends away who may not
// stay, and counts who comes in plaintext. On the replica's thread; only handshakes have one of their own.
#ifndef BRAMAH_NET_REAL_POLICY_SERVER_TLS_H_
#define BRAMAH_NET_REAL_POLICY_SERVER_TLS_H_

#include <openssl/ssl.h>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/failure.h"
#include "net_real/base/warning_limiter.h"
#include "net_real/tls/tls_directory.h"
#include "net_real/transport/handshakes.h"
#include "net_real/transport/listener.h"

namespace bramah::net_real {

class ServerTls {
 public:
  // `tell` gets lines for the log.
  ServerTls(asio::io_context& io, std::function<void(const std::string& line)> tell)
      : handshakes_(io, Handshakes::Where::kOwnThread), tell_(std::move(tell)) {}

  // As TlsDirectory.
  std::optional<Failure> Open(const std::string& path, const TlsDirectory::Owner& owner);

  // Finds out how a stream that was accepted speaks. `done` hears of those that may be used; the others are told why not.
  void Accept(asio::ip::tcp::socket socket, Handshakes::Done done, TlsFilter::End end = TlsFilter::End::kAccepts);
  const TlsIdentity& self() const { return directory_.current().self; }
  TlsMode mode() const { return directory_.current().mode; }
  Handshakes* handshakes() { return &handshakes_; }
  // With what other replicas are dialled now; null: in plaintext.
  std::shared_ptr<SSL_CTX> DialContext() const;

  // Somebody said who he is; `proven`: his certificate says so, too. A reason sends him away; else Leave follows.
  std::optional<v1::Farewell> Enter(ConnId conn, const v1::Hello& hello, bool proven);
  void Leave(ConnId conn);
  // Keep the state of each connected proxy, which admits clients by its own files. Leave follows.
  void EnterProxy(ConnId conn, const TlsIdentity& proxy);
  void HearProxy(ConnId conn, const v1::TlsState& state);
  void ReportProxies(v1::StatusReply& status) const;
  size_t plaintext_connections() const { return plaintext_.size(); }

  // Call this when a peer connects (`is_new`), and at each Look while it is connected.
  void NoteClient(const TlsIdentity& peer, std::chrono::system_clock::time_point now, bool is_new);
  // The principals that use a certificate which is due for renewal, with its end in Unix time. A principal stays in the list
  // until it connects with a later certificate, or until a day after that end.
  const std::map<std::string, int64_t>& due_clients() const { return due_clients_; }

  // To be called every TlsDirectory::kLookEvery.
  void Look(std::chrono::system_clock::time_point now);
  // Why the owner of that certificate may not stay connected, cause and remedy; empty: he may.
  std::string Judge(const TlsIdentity& peer, std::chrono::system_clock::time_point now) const;
  // Whether `peer` is a replica that clients accept while they reject this one, whose certificate has expired.
  bool IsBetterMaster(const TlsIdentity& peer, std::chrono::system_clock::time_point now) const;
  // The same as Judge, of somebody whose connection nothing encrypts; `dialled`: by this replica.
  std::string JudgePlaintext(bool dialled) const;

  // `asker`, who wants to know, is not counted among those who come in plaintext.
  void Report(v1::TlsState* state, ConnId asker = {}) const;

 private:
  void WarnOfEnd(std::chrono::system_clock::time_point now);
  // Once a minute at most.
  void ReportRefusal(const std::string& line);

  TlsDirectory directory_;
  std::chrono::days grace_{0};
  Handshakes handshakes_;
  const std::function<void(const std::string& line)> tell_;
  std::map<ConnId, std::pair<uint32_t, std::string>> plaintext_;  // a replica's number, or 0 and a principal
  std::optional<int64_t> warned_;                                 // of how many days, or hours since the end, as negative numbers
  std::map<ConnId, v1::ProxyTls> proxies_;
  std::map<std::string, int64_t> due_clients_;
  WarningLimiter refusals_;
};

// For a Listener: passes each socket to `accept`, after its handshake if there is `tls`, which must outlive the result.
Listener::Taken AfterHandshake(std::optional<ServerTls>& tls,
                               std::function<void(asio::ip::tcp::socket, std::shared_ptr<void> place, Security)> accept);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_POLICY_SERVER_TLS_H_
