#include "cli/local_cell/free_endpoints.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>

#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr uint32_t kFirstPort = 20'000;

uint32_t FirstEphemeralPort() {
  uint32_t first = 0;
  std::ifstream range("/proc/sys/net/ipv4/ip_local_port_range");
  return range >> first ? first : 32'768;
}

// Binds `fd` to a loopback port that is free now and not ephemeral; where there is none, to any.
bool TakePort(int fd, sockaddr_in* address) {
  constexpr int kTries = 100;
  const uint32_t end = FirstEphemeralPort();
  *address = {};
  address->sin_family = AF_INET;
  address->sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(*address);
  for (int i = 0; i <= kTries; ++i) {
    const bool any = end <= kFirstPort || i == kTries;
    const uint64_t port = any ? 0 : kFirstPort + net_real::EntropySeed() % (end - kFirstPort);
    address->sin_port = htons(static_cast<uint16_t>(port));
    if (bind(fd, reinterpret_cast<sockaddr*>(address), size) == 0)
      return getsockname(fd, reinterpret_cast<sockaddr*>(address), &size) == 0;
  }
  return false;
}

}  // namespace

// All stay bound until the last is found, so that they differ.
std::vector<std::string> FreeEndpoints(uint32_t count) {
  std::vector<int> sockets;
  std::vector<std::string> endpoints;
  for (uint32_t i = 0; i < count; ++i) {
    sockaddr_in address;
    sockets.push_back(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (!TakePort(sockets.back(), &address)) break;
    endpoints.push_back("127.0.0.1:" + std::to_string(ntohs(address.sin_port)));
  }
  for (const int fd : sockets) close(fd);
  if (endpoints.size() != count) endpoints.clear();
  return endpoints;
}

}  // namespace bramah::cli
