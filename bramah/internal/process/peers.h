// Peers: the connections of a real process to the others of its service. Each connection carries messages in one direction, from
// the process that has dialled it. A message that finds no connection is lost, and the next one dials again.
#ifndef BRAMAH_BRAMAH_INTERNAL_PROCESS_PEERS_H_
#define BRAMAH_BRAMAH_INTERNAL_PROCESS_PEERS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "asio/io_context.hpp"
#include "bramah/process.h"
#include "net_real/base/clock.h"
#include "net_real/tls/tls_directory.h"
#include "net_real/transport/handshakes.h"
#include "net_real/transport/links.h"
#include "net_real/transport/listener.h"

namespace bramah {

class Peers final : private net_real::LinksOwner {
 public:
  using Hear = std::function<void(int from, const std::string& message)>;

  // `options` has a log, and outlives this object. All functions, and `hear`, run on the thread of `io`, or before it starts.
  Peers(asio::io_context& io, const ProcessOptions* options, Hear hear);
  Peers(const Peers&) = delete;
  Peers& operator=(const Peers&) = delete;
  ~Peers() { listener_.Close(); }

  // Reads the certificates, and takes the port.
  absl::Status Listen();
  // These two require that Listen has succeeded.
  int number() const { return options_->number != 0 ? options_->number : listener_.port(); }
  std::string endpoint() const;

  void Send(int to, std::string contents);

 private:
  struct Route {
    ConnId conn;
    bool is_up = false;
    std::string waiting = {};  // Frames that wait until the peer has said who it is.
  };

  std::optional<v1::Farewell> OnGuest(ConnId conn, const v1::Hello& hello) override;
  void OnLeft(ConnId /*conn*/) override {}
  void OnUp(ConnId conn, const v1::Hello& hello) override;
  void OnMessage(ConnId conn, const Message& message) override;
  void OnDown(ConnId conn, CloseReason why) override;

  absl::Status OpenCertificates();
  void LookAtCertificates();
  void Accept(asio::ip::tcp::socket socket, std::shared_ptr<void> place);
  // Returns null if there is no such process.
  Route* RouteTo(int to);
  // Runs `work` in a later turn of the event loop, unless this object is gone by then.
  void Later(void (Peers::*work)());
  void Flush();
  void Deliver();
  v1::Hello HelloFor(int to) const;
  // These return why this process must not talk to a peer, with the remedy, or "". `peer` is null without TLS.
  std::string ProblemOfCertificate(const net_real::TlsIdentity* peer) const;
  std::string ProblemOfPeer(ConnId conn, const v1::Hello& hello) const;
  // Logs why messages to a process are lost.
  void Complain(int to, const std::string& why);
  // Logs `line`, unless it is the latest one about the same subject.
  void LogOnce(const std::string& subject, const std::string& line);

  asio::io_context& io_;
  const ProcessOptions* options_;
  const Hear hear_;
  std::shared_ptr<net_real::TlsDirectory> tls_;  // Null: nothing is encrypted.
  net_real::Handshakes handshakes_;
  net_real::BootTimer tls_timer_;
  net_real::Listener listener_;
  net_real::Links links_;
  std::map<int, Route> routes_;                // By the number of the receiver.
  std::map<ConnId, int> processes_;            // The process at the other end of each connection.
  std::map<std::string, std::string> logged_;  // By subject.
  uint64_t next_dialled_ = 1;                  // Odd, because Links gives even ids to accepted connections.
  bool flushes_soon_ = false;
  std::deque<std::pair<int, std::string>> inbox_;  // Senders and their messages. Deliver is due unless it is empty.
  size_t inbox_bytes_ = 0;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // Expires with this object, which a handler may outlive.
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_PROCESS_PEERS_H_
