// ReadOrder: a read by path waits for its client's earlier changes at, above and below that path [D-84]. Calls are named by their
// ids, which ascend.
#ifndef BRAMAH_CORE_CLIENT_CALLS_READ_ORDER_H_
#define BRAMAH_CORE_CLIENT_CALLS_READ_ORDER_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/calls/id_index.h"

namespace bramah::client {

class ReadOrder {
 public:
  // REQUIRES: IsCellPath(path).
  void AddChange(uint64_t change, const std::string& path);
  // Returns the reads that waited for it, which have to call Waits again. Ignores an unknown id.
  std::vector<uint64_t> EndChange(uint64_t change);
  // Whether an earlier change delays the read. If so, one EndChange will return it. REQUIRES: IsCellPath(path).
  bool Waits(uint64_t read, const std::string& path);
  bool any_waits() const { return !waiting_.empty(); }

 private:
  // 0 if there is none.
  uint64_t FindBlocker(uint64_t read, const std::string& path) const;

  std::map<uint64_t, std::string> paths_;               // by change
  std::set<std::pair<std::string, uint64_t>> changes_;  // the same, by path
  IdIndex waiting_;                                     // reads by their blockers
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_READ_ORDER_H_
