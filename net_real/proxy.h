// RealProxy: a proxy as a real process: the pure core, one port, one event loop.
#ifndef BRAMAH_NET_REAL_PROXY_H_
#define BRAMAH_NET_REAL_PROXY_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "asio/io_context.hpp"
#include "core/api/event.h"
#include "net_real/base/failure.h"

namespace bramah::net_real {

struct ProxyOptions {
  std::string cell = "local";          // "local": whatever cell the endpoints belong to
  uint64_t cell_id = 0;                // 0: any
  std::vector<std::string> endpoints;  // of replicas; at least one
  std::string listen;
  std::string tls;         // directory of a proxy's certificate; empty: nothing is encrypted
  bool plaintext = false;  // allows a port that other machines can reach without `tls`
  // All three are called on the loop's thread, and must be set.
  std::function<void(const CoreEvent&)> on_event;
  std::function<void(const std::string&)> on_line;  // what the driver has for the log
  std::function<void(const Failure&)> on_failure;   // it cannot go on
};

class RealProxy {
 public:
  // `io` outlives this object, and does not run after it.
  RealProxy(asio::io_context& io, ProxyOptions options);
  ~RealProxy();

  // Reads the certificate, takes the port, and begins to look for the master. Clients can connect once that is found. Once.
  std::optional<Failure> Start();

  // Where it listens, with the port that was taken.
  std::string endpoint() const;
  // The number of connected clients.
  size_t clients() const;

 private:
  class Host;
  std::unique_ptr<Host> host_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_PROXY_H_
