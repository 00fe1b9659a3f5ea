// Wildcard addresses, 0.0.0.0 and [::]: a replica may listen on one, but no other machine reaches it there.
#ifndef BRAMAH_CLI_BASE_WILDCARD_H_
#define BRAMAH_CLI_BASE_WILDCARD_H_

#include <optional>
#include <string>

#include "core/api/host.h"
#include "net_real/base/endpoint.h"

namespace bramah::cli {

inline bool IsWildcard(const std::string& endpoint) {
  const std::optional<net_real::HostPort> parsed = net_real::ParseEndpoint(endpoint);
  return parsed.has_value() && KindOfHost(parsed->host) == HostKind::kWildcard;
}

// Where the same machine reaches what listens on `wildcard`. REQUIRES: IsWildcard(wildcard).
inline std::string LoopbackFor(const std::string& wildcard) {
  const net_real::HostPort parsed = net_real::ParseEndpoint(wildcard).value_or(net_real::HostPort());
  return net_real::FormatEndpoint({parsed.host.contains(':') ? "::1" : "127.0.0.1", parsed.port});
}

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_WILDCARD_H_
