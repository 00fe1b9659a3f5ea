// What a proxy is told at start.
#ifndef BRAMAH_CORE_PROXY_CONFIG_H_
#define BRAMAH_CORE_PROXY_CONFIG_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/admission/overload.h"
#include "core/client/client.h"

namespace bramah::proxy {

struct ProxyConfig {
  std::string name = "proxy";  // not empty; as in its certificate, if it has one
  // How it finds the master: `cell`, `endpoints` and the back-off. It renews its leases twice per `stall`, waits for a response
  // for `stall` at most, and sends its clients away when it has had no master for as long again.
  client::ClientConfig cell;
  uint64_t cell_id = 0;                // only this cell is accepted; 0: any of its name
  bool requires_certificates = false;  // of its clients
  size_t clients_max = 100'000;
  size_t window_bytes = 2 << 20;  // of requests and their expected answers on the uplink; a renewal waits behind no more
  size_t openings_max = 128;      // of channels in a window; a new master that got all at once would miss its heartbeats
  size_t cached_answers_max = 250'000;
  size_t cached_bytes_max = 256 << 20;
  uint64_t first_dial = 1;  // id of the first connection that it dials; odd
  admission::OverloadPolicy overload = {};
};

}  // namespace bramah::proxy

#endif  // BRAMAH_CORE_PROXY_CONFIG_H_
