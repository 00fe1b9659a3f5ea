// Keeps local cells from choosing each other's ports while no replica listens on them: before it has started, or while it is down.
//
// A reservation is a Unix socket with the endpoint as its abstract name (unix(7)). Like a port, that name belongs to the network
// namespace, and the kernel frees it when the process exits. Reservations are advisory: any program can still bind the port.
#ifndef BRAMAH_CLI_LOCAL_CELL_PORT_RESERVATIONS_H_
#define BRAMAH_CLI_LOCAL_CELL_PORT_RESERVATIONS_H_

#include <map>
#include <string>

namespace bramah::cli {

// Holds one file descriptor per reservation, until Release or destruction.
class PortReservations {
 public:
  PortReservations() = default;
  PortReservations(const PortReservations&) = delete;
  PortReservations& operator=(const PortReservations&) = delete;
  ~PortReservations();

  // Reserves "host:port". False if it is reserved already, by this object or by any other on this machine. Where the system
  // refuses the socket, the reservation holds only within this object.
  bool Reserve(const std::string& endpoint);
  // Does nothing if this object has not reserved `endpoint`.
  void Release(const std::string& endpoint);

 private:
  std::map<std::string, int> sockets_;  // by endpoint; -1 if none could be created
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_PORT_RESERVATIONS_H_
