#include "cli/daemon/readiness.h"

#include <cstdlib>
#include <string>
#include <system_error>

#include "asio/buffer.hpp"
#include "asio/io_context.hpp"
#include "asio/local/datagram_protocol.hpp"

namespace bramah::cli {

// The protocol of sd_notify(3): a datagram to the socket that the environment names. Debian's libsystemd is a shared object only;
// to load it, with what it needs, takes some milliseconds, at every start of the program.
void TellReady() {
  constexpr size_t kLongestPath = 107;
  const char* const name = std::getenv("NOTIFY_SOCKET");
  std::string path = name == nullptr ? "" : name;
  if (path.empty() || path.size() > kLongestPath) return;
  if (path[0] == '@') path[0] = '\0';  // one without a file
  asio::io_context io;
  asio::local::datagram_protocol::socket socket(io);
  std::error_code nobody_there;
  socket.open({}, nobody_there);
  socket.send_to(asio::buffer("READY=1", 7), asio::local::datagram_protocol::endpoint(path), 0, nobody_there);
}

}  // namespace bramah::cli
