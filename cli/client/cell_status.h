// The state of a cell, put together from what its replicas say of themselves.
#ifndef BRAMAH_CLI_CLIENT_CELL_STATUS_H_
#define BRAMAH_CLI_CLIENT_CELL_STATUS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/admin/recovery.h"
#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "net_real/query/status.h"

namespace bramah::cli {

// Longer than a replica that lives ever takes; the rest are called unreachable.
inline constexpr Duration kStatusPatience = 2 * kSecond;

// A member that has not answered the master for so long is worth a word, and of no use.
inline constexpr Duration kSilenceTold = 2 * kSecond;

struct CellStatus {
  std::string cell;                               // empty if nobody answered
  uint64_t cell_id = 0;                           // tells cells of one name apart; 0: nobody who answered knows it
  uint32_t master = 0;                            // 0: none
  std::string phase = "none";                     // serving | recovering | none | unknown (only a follower was reached)
  uint64_t epoch = 0;                             // of the master
  Duration lease_max = 0;                         // the longest lease that it grants
  std::vector<net_real::ReplicaStatus> replicas;  // in the order of the endpoints
};

// The master is the replica with the highest epoch among those that say they serve, else among those that recover: an old master
// that does not know yet must not win.
CellStatus Summarize(std::vector<net_real::ReplicaStatus> replicas);
// Why what the replicas say cannot be put together: they belong to several cells. Two cells of one name have two ids; who does
// not know its id may belong to any cell of its name. Exit 78.
std::optional<net_real::Failure> FindMixture(const std::vector<net_real::ReplicaStatus>& replicas);

// admin::Advice, with the replicas that it names.
struct Recovery {
  admin::Advice::Kind kind = admin::Advice::kNone;
  const net_real::ReplicaStatus* latest = nullptr;
  bool complete = false;
  std::vector<const net_real::ReplicaStatus*> outdated = {};
};
// The result points into `replicas`.
Recovery RecoveryOf(const std::vector<net_real::ReplicaStatus>& replicas);

// `tls` says who asks; null: nothing is encrypted, and the requests claim to be from `principal`.
CellStatus AskCell(const std::vector<std::string>& endpoints, Duration timeout, std::shared_ptr<net_real::TlsDirectory> tls,
                   const std::string& principal = "");

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_CELL_STATUS_H_
