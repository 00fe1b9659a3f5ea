// Asking replicas how they are, each by itself: a status must not depend on a cell that works.
#ifndef BRAMAH_NET_REAL_QUERY_STATUS_H_
#define BRAMAH_NET_REAL_QUERY_STATUS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::net_real {

struct ReplicaStatus {
  std::string endpoint;
  bool reachable = false;  // answered in time; otherwise the rest is unset
  uint64_t process_id = 0;
  std::string cell;
  bool lacks_baseline = false;  // its release is too old for this program [D-63]
  v1::StatusReply reply;
  std::string refusal;  // why it did not answer, if it said so: cause, "; " and what to do
  bool speaks_no_tls = false;  // it was asked with TLS and responded in plaintext; `refusal` says so too
  std::string unresolved = {};  // why its name has no address, if so
  // If several replicas answered at the addresses of a name: all of their answers, each with its address as `endpoint`.
  std::vector<ReplicaStatus> replicas = {};
};

// One answer per endpoint, in their order. All addresses of a name are asked. Blocks until all have answered or failed, at most
// `timeout`.
// `tls` says who asks; null: nothing is encrypted, and the request claims to be from `principal`.
// `events_from`: by endpoint, the number of the first recent event that is wanted.
std::vector<ReplicaStatus> AskStatus(const std::vector<std::string>& endpoints, Duration timeout,
                                     std::shared_ptr<TlsDirectory> tls = nullptr, const std::string& principal = "",
                                     const std::map<std::string, uint64_t>& events_from = {});

// Returns `answers`, in which a name of several replicas is replaced by one answer for each of them.
std::vector<ReplicaStatus> OnePerReplica(std::vector<ReplicaStatus> answers);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_QUERY_STATUS_H_
