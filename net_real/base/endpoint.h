// Endpoints: "host:port" or "[v6]:port".
#ifndef BRAMAH_NET_REAL_BASE_ENDPOINT_H_
#define BRAMAH_NET_REAL_BASE_ENDPOINT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bramah::net_real {

struct HostPort {
  std::string host;
  uint16_t port = 0;
};

// Nothing if `text` is neither form, the host is empty or the port is above 65535. Port 0 is accepted: "any" when listening.
std::optional<HostPort> ParseEndpoint(std::string_view text);
std::string FormatEndpoint(const HostPort& endpoint);

struct EndpointList {
  std::vector<std::string> endpoints;  // in the order given; empty if there is a malformed one
  std::string malformed;               // the first item that is no endpoint; empty if there is none
};

// Reads a list of endpoints as people write it: separated by commas, white space or both. An empty list is not an error.
EndpointList ParseEndpointList(std::string_view text);

// Whether only this machine can reach it: localhost, 127.0.0.0/8, ::1.
bool IsLoopback(const HostPort& endpoint);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_ENDPOINT_H_
