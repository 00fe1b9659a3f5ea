// Where the replicas of a local cell can listen.
//
// Ephemeral ports are left to those who connect: the kernel could give one to somebody while its replica is down, and keeps it for a
// minute after that connection has ended.
#ifndef BRAMAH_CLI_LOCAL_CELL_FREE_ENDPOINTS_H_
#define BRAMAH_CLI_LOCAL_CELL_FREE_ENDPOINTS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "cli/local_cell/port_reservations.h"

namespace bramah::cli {

// `count` distinct loopback endpoints that are neither bound nor reserved; empty if the machine has too few. They stay reserved
// in `reservations`, unless that is null.
std::vector<std::string> FreeEndpoints(uint32_t count, PortReservations* reservations = nullptr);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_FREE_ENDPOINTS_H_
