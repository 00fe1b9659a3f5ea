// The endpoints at which others reach the members, as opposed to the address on which this replica listens.
#ifndef BRAMAH_CLI_SERVER_ADVERTISED_H_
#define BRAMAH_CLI_SERVER_ADVERTISED_H_

#include <optional>
#include <string>

#include "net_real/base/failure.h"
#include "net_real/server_options.h"

namespace bramah::cli {

// Takes wildcard addresses out of `options.members`, so that none is recorded in a cell; the replica still listens on its own.
//   - If all members have one, they share a machine: loopback takes its place, and `warning` is set.
//   - The replica's own becomes the address of --listen, if that is no wildcard.
// Any other is a failure for a directory that `is_new`. In one that is not, the cell's record counts anyway.
std::optional<net_real::Failure> ResolveWildcards(bool is_new, net_real::ServerOptions& options, std::string& warning);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_ADVERTISED_H_
