// ZkConnection: a client's connection to a ZooKeeper port. It exchanges frames, and blocks the calling thread while it waits.
#ifndef BRAMAH_NET_REAL_ZK_CLIENT_ZK_CONNECTION_H_
#define BRAMAH_NET_REAL_ZK_CLIENT_ZK_CONNECTION_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "net_real/tls/tls_directory.h"
#include "net_real/tls/tls_filter.h"

namespace bramah::net_real {

// Every failure is "unavailable", with exit code 69. The connection cannot be used after one.
class ZkConnection {
 public:
  // Connects to `endpoint`, once. With `tls`, also completes the TLS handshake, in which the peer must prove to be a replica.
  std::optional<Failure> Open(const std::string& endpoint, const TlsDirectory* tls, Time deadline);
  // Queues a frame with these contents. Receive sends it.
  void Send(std::string_view contents);
  // Sets `contents` to those of the next frame. Fails at `deadline`, or when no byte has arrived for `silence_max`.
  std::optional<Failure> Receive(Time deadline, Duration silence_max, std::string* contents);

 private:
  std::optional<Failure> Dial(Time deadline);
  // Writes what is queued until bytes arrive, and appends their plaintext to `in_`.
  std::optional<Failure> Exchange(Time deadline);
  std::optional<Failure> Decrypt(std::string_view bytes);
  Failure Unavailable(const std::string& what, const std::string& remedy) const;

  asio::io_context io_{1};
  asio::ip::tcp::socket socket_{io_};
  std::string endpoint_;
  std::unique_ptr<TlsFilter> filter_;  // null: plaintext
  std::string in_;
  std::string out_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_ZK_CLIENT_ZK_CONNECTION_H_
