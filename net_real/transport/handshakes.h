// Handshakes: finds out how a new stream speaks and who is at its other end, before anything is said on it. A replica does this on a
// thread of its own: after a change of master all clients come at once, and a handshake costs about as much as a hundred reads.
//
// Then few are begun at a time, the latest first: who has waited long is about to give up, and comes again as the latest.
#ifndef BRAMAH_NET_REAL_TRANSPORT_HANDSHAKES_H_
#define BRAMAH_NET_REAL_TRANSPORT_HANDSHAKES_H_

#include <openssl/ssl.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/base/time.h"
#include "net_real/tls/tls_filter.h"
#include "net_real/tls/tls_identity.h"

namespace bramah::net_real {

// How both ends of a stream speak.
struct Security {
  std::unique_ptr<TlsFilter> filter;  // null: it is not encrypted, and nothing proves who the peer is
  std::optional<TlsIdentity> peer;    // if it is
  std::string heard;                  // what the peer has said already, decrypted
  std::string fault;                  // why it cannot be used, cause and remedy; the socket is closed then. Empty: it can
  bool refused = false;               // with `fault`: one side does not accept the other; else it may go better next time
};

class Handshakes {
 public:
  static constexpr Duration kPatience = 10 * kSecond;
  enum class Where { kHere, kOwnThread };
  using Done = std::function<void(asio::ip::tcp::socket socket, Security security)>;

  // Results come by `home`, which outlives this object.
  Handshakes(asio::io_context& home, Where where);
  Handshakes(const Handshakes&) = delete;
  ~Handshakes();

  // Takes a stream that was dialled. `done` is called once, unless this object or `asker` goes first.
  void Dial(asio::ip::tcp::socket socket, std::shared_ptr<SSL_CTX> context, const std::weak_ptr<const void>& asker, Done done);
  // Takes one that was accepted, also in plaintext: its first bytes tell. `done` is called once, unless this object goes first.
  void Accept(asio::ip::tcp::socket socket, std::shared_ptr<SSL_CTX> context, Done done,
              TlsFilter::End end = TlsFilter::End::kAccepts);

 private:
  void Start(asio::ip::tcp::socket socket, std::shared_ptr<SSL_CTX> context, TlsFilter::End end, std::weak_ptr<const void> asker,
             Done done);

  class Handshake;
  struct Queue;

  const Where where_;
  asio::io_context& home_;
  std::unique_ptr<asio::io_context> own_io_;  // null: kHere
  asio::io_context& worker_;
  std::shared_ptr<Queue> queue_;  // used on the thread of `worker_`
  std::optional<asio::executor_work_guard<asio::io_context::executor_type>> work_;
  std::thread thread_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // expires with this object, on the thread of `home`
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_HANDSHAKES_H_
