// FloorLeader: the least that a leader and two followers have to do so that a write survives the loss of one of them. All three
// write what they are sent to a file and sync it, together with whatever came in the meantime. There are no elections and no
// recovery. A subclass speaks to the clients.
#ifndef BRAMAH_TOOLS_PEERS_FLOOR_LEADER_H_
#define BRAMAH_TOOLS_PEERS_FLOOR_LEADER_H_

#include <array>
#include <asio.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "tools/peers/floor_connection.h"

namespace peers {

class FloorLeader {
 public:
  // Takes the command line, PORT DIRECTORY, and starts the followers. Ends the process on any error.
  FloorLeader(int argc, char** argv);
  virtual ~FloorLeader() = default;

  void Run() { io_.run(); }

 protected:
  virtual void OnClient(const std::shared_ptr<Connection>& client) = 0;
  // So many bytes of the log are synced by two of the three.
  virtual void OnCommitted(uint64_t length) = 0;
  // Returns the length of the log with these bytes.
  uint64_t Append(std::string_view bytes);

 private:
  void Accept();
  void OnSynced(size_t log, uint64_t length);

  asio::io_context io_;
  asio::ip::tcp::acceptor acceptor_;
  std::array<std::shared_ptr<Connection>, 3> logs_;
  std::array<uint64_t, 3> synced_ = {};  // bytes, by log
  uint64_t length_ = 0;
};

}  // namespace peers

#endif  // BRAMAH_TOOLS_PEERS_FLOOR_LEADER_H_
