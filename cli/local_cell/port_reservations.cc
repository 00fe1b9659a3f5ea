#include "cli/local_cell/port_reservations.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>

namespace bramah::cli {

PortReservations::~PortReservations() {
  while (!sockets_.empty()) Release(sockets_.begin()->first);
}

bool PortReservations::Reserve(const std::string& endpoint) {
  if (sockets_.contains(endpoint)) return false;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::string name = '\0' + ("bramah-port/" + endpoint);
  const size_t size = offsetof(sockaddr_un, sun_path) + name.copy(address.sun_path, sizeof(address.sun_path));
  const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd >= 0 && bind(fd, reinterpret_cast<sockaddr*>(&address), static_cast<socklen_t>(size)) != 0 && errno == EADDRINUSE) {
    close(fd);
    return false;
  }
  sockets_[endpoint] = fd;
  return true;
}

void PortReservations::Release(const std::string& endpoint) {
  const auto entry = sockets_.extract(endpoint);
  if (!entry.empty() && entry.mapped() >= 0) close(entry.mapped());
}

}  // namespace bramah::cli
