// Which HTTP requests the dashboard answers. The page shows all that its user may read, so it must reach nobody else.
#ifndef BRAMAH_CLI_DASHBOARD_PAGE_ACCESS_H_
#define BRAMAH_CLI_DASHBOARD_PAGE_ACCESS_H_

#include <optional>
#include <string>

#include "net_real/metrics/http_listener.h"

namespace bramah::cli {

// What follows "/TOKEN/" in the path; nothing unless the request has that token and names this machine as its host. The token
// keeps out other local users, and the host a web site whose name resolves to the loopback address.
std::optional<std::string> AdmittedPath(const net_real::HttpRequest& request, const std::string& token);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DASHBOARD_PAGE_ACCESS_H_
