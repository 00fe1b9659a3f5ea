// Backlog: requests that wait for room on a connection. Clients take turns, so that a heavy one delays the others little.
#ifndef BRAMAH_CORE_ADMISSION_BACKLOG_H_
#define BRAMAH_CORE_ADMISSION_BACKLOG_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah::admission {

class Backlog {
 public:
  // Bytes of one client, and of all. The last request may exceed them.
  static constexpr size_t kClientBytesMax = 8 << 20;
  static constexpr size_t kTotalBytesMax = 256 << 20;

  bool empty() const { return queues_.empty(); }
  bool Has(ConnId client) const { return queues_.contains(client); }

  // Replaces an earlier copy, so that repeats do not lengthen the queue. Beyond the bounds it is dropped; its client repeats it.
  void Push(ConnId client, const v1::Request& request);
  // The request that has waited longest, of the client whose turn it is. REQUIRES: !empty().
  std::pair<ConnId, v1::Request> Pop();
  // The same of one client. REQUIRES: Has(client).
  v1::Request PopOf(ConnId client);
  void Drop(ConnId client);
  // Adds the ids of the client's requests.
  void List(ConnId client, v1::Ping& list) const;

 private:
  struct Queue {
    std::map<uint64_t, v1::Request> requests;  // by id
    std::deque<uint64_t> arrivals;             // In the order of ids, copies of earlier requests would starve later ones.
    size_t bytes = 0;
  };

  std::map<ConnId, Queue> queues_;  // none is empty
  ConnId served_;                   // last
  size_t bytes_ = 0;
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_BACKLOG_H_
