#include "cli/local_cell/free_endpoints.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>
#include <utility>

#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr uint32_t kFirstPort = 20'000;

uint32_t FirstEphemeralPort() {
  uint32_t first = 0;
  std::ifstream range("/proc/sys/net/ipv4/ip_local_port_range");
  return range >> first ? first : 32'768;
}

// Binds a loopback port, or with 0 an ephemeral one, and frees it again. Returns that port, or 0 if it cannot be bound.
uint16_t ProbePort(uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  socklen_t size = sizeof(address);
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return 0;
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  const bool bound = bind(fd, generic, size) == 0 && getsockname(fd, generic, &size) == 0;
  close(fd);
  return bound ? ntohs(address.sin_port) : 0;
}

// Prefers a port that is not ephemeral. Empty if it finds none.
std::string ReserveFreeEndpoint(PortReservations* reservations) {
  constexpr int kTries = 100;  // for each kind of port
  const uint32_t end = FirstEphemeralPort();
  for (int i = 0; i < 2 * kTries; ++i) {
    const bool any = end <= kFirstPort || i >= kTries;
    const uint16_t port = any ? ProbePort(0) : static_cast<uint16_t>(kFirstPort + net_real::EntropySeed() % (end - kFirstPort));
    std::string endpoint = "127.0.0.1:" + std::to_string(port);
    // Reserve first: probing another cell's port could make its replica's bind fail.
    if (port == 0 || !reservations->Reserve(endpoint)) continue;
    if (ProbePort(port) == port) return endpoint;
    reservations->Release(endpoint);
  }
  return "";
}

}  // namespace

std::vector<std::string> FreeEndpoints(uint32_t count, PortReservations* reservations) {
  PortReservations temporary;
  std::vector<std::string> endpoints;
  for (uint32_t i = 0; i < count; ++i) {
    std::string endpoint = ReserveFreeEndpoint(reservations != nullptr ? reservations : &temporary);
    if (endpoint.empty()) return {};
    endpoints.push_back(std::move(endpoint));
  }
  return endpoints;
}

}  // namespace bramah::cli
