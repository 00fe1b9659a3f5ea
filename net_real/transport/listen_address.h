// Where to listen, if the endpoint is a name.
#ifndef BRAMAH_NET_REAL_TRANSPORT_LISTEN_ADDRESS_H_
#define BRAMAH_NET_REAL_TRANSPORT_LISTEN_ADDRESS_H_

#include <system_error>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "net_real/base/endpoint.h"

namespace bramah::net_real {

// All addresses of `endpoint`, those first that other machines can reach: an installer may have put the name of the machine at a
// loopback address as well. Empty, with an error, if there are none.
std::vector<asio::ip::tcp::endpoint> AddressesToListen(asio::io_context& io, const HostPort& endpoint, std::error_code& error);

// Whether `address` is for this machine only although `endpoint`, of which it is an address, does not say so.
bool IsUnexpectedLoopback(const HostPort& endpoint, const asio::ip::address& address);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_LISTEN_ADDRESS_H_
