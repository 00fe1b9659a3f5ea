// ListedMembers finds out whether most endpoints of --members belong to another cell. Clients that were given those endpoints
// would then reach two cells, so the replica should not be ready.
#ifndef BRAMAH_CLI_SERVER_LISTED_MEMBERS_H_
#define BRAMAH_CLI_SERVER_LISTED_MEMBERS_H_

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "net_real/metrics/replica_metrics.h"
#include "net_real/server_options.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::cli {

// In each function, `own` is the status of this replica.
class ListedMembers {
 public:
  explicit ListedMembers(const net_real::ServerOptions& options);

  // Asks the endpoints, unless the cell's members rule that out. Blocks for up to a second. One thread may call it.
  void Ask(const v1::StatusReply& own);
  // Returns the latest finding. Any thread may call it.
  net_real::ListedCell CellOf(const v1::StatusReply& own) const;

 private:
  // Returns whether most endpoints could belong to another cell.
  bool AreInDoubt(const v1::StatusReply& own) const;

  const std::string cell_;
  std::vector<std::string> endpoints_;
  std::shared_ptr<net_real::TlsDirectory> tls_;  // null: there is no certificate
  std::atomic<net_real::ListedCell> found_ = net_real::ListedCell::kUnknown;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_LISTED_MEMBERS_H_
