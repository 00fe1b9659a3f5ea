// Where the replicas of a local cell can listen.
//
// Ephemeral ports are left to those who connect: the kernel could give one to somebody while its replica is down, and keeps it for a
// minute after that connection has ended.
#ifndef BRAMAH_CLI_LOCAL_CELL_FREE_ENDPOINTS_H_
#define BRAMAH_CLI_LOCAL_CELL_FREE_ENDPOINTS_H_

#include <cstdint>
#include <string>
#include <vector>

namespace bramah::cli {

// So many loopback endpoints that are free now; empty if the machine has not as many.
std::vector<std::string> FreeEndpoints(uint32_t count);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_FREE_ENDPOINTS_H_
