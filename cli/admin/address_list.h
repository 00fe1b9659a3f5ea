// The addresses at which spare replicas may wait: the lines of a file, or the addresses of a name in DNS.
#ifndef BRAMAH_CLI_ADMIN_ADDRESS_LIST_H_
#define BRAMAH_CLI_ADMIN_ADDRESS_LIST_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "net_real/query/status.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Both set `endpoints`, sorted and without repeats; after a failure it is empty, so that half a list is never used.

// Endpoints are separated by commas or white space, and `#` begins a comment. A malformed one is named with its line.
std::optional<Failure> ReadAddressFile(const std::string& path, std::vector<std::string>* endpoints);

// Each address of the host in `name`, with its port. Waits for `patience` at most. REQUIRES: `name` is host:port.
std::optional<Failure> LookUpAddresses(const std::string& name, Duration patience, std::vector<std::string>* endpoints);

// The status of the replicas at `endpoints`, a few hundred at a time, until `abandoned` returns true. Names are resolved first,
// within --timeout.
std::vector<net_real::ReplicaStatus> AskListed(const Context& context, const std::vector<std::string>& endpoints,
                                               const std::function<bool()>& abandoned);
// Why `found` may not be a spare of `cell`, beginning with its endpoint.
std::string WhyNoSpare(const net_real::ReplicaStatus& found, const std::string& cell);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_ADDRESS_LIST_H_
