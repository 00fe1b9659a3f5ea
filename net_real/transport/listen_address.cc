#include "net_real/transport/listen_address.h"

#include <algorithm>
#include <string>

#include "asio/error.hpp"

namespace bramah::net_real {

using asio::ip::tcp;

std::vector<tcp::endpoint> AddressesToListen(asio::io_context& io, const HostPort& endpoint, std::error_code& error) {
  tcp::resolver resolver(io);
  std::vector<tcp::endpoint> addresses;
  for (const auto& found : resolver.resolve(endpoint.host, std::to_string(endpoint.port), tcp::resolver::passive, error)) {
    addresses.push_back(found.endpoint());
  }
  if (!error && addresses.empty()) error = asio::error::host_not_found;
  std::stable_partition(addresses.begin(), addresses.end(),
                        [](const tcp::endpoint& address) { return !address.address().is_loopback(); });
  return addresses;
}

bool IsUnexpectedLoopback(const HostPort& endpoint, const asio::ip::address& address) {
  return address.is_loopback() && !IsLoopback(endpoint);
}

}  // namespace bramah::net_real
