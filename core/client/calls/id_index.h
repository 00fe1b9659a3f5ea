// IdIndex: finds the ids of calls or handles by a key, so that no call has to scan all of them.
#ifndef BRAMAH_CORE_CLIENT_CALLS_ID_INDEX_H_
#define BRAMAH_CORE_CLIENT_CALLS_ID_INDEX_H_

#include <cstdint>
#include <utility>

#include "absl/container/btree_set.h"

namespace bramah::client {

// Ids are above 0. The key 0 means "none", and nothing is found by it.
class IdIndex {
 public:
  void Insert(uint64_t key, uint64_t id) {
    if (key != 0) pairs_.insert({key, id});
  }
  void Erase(uint64_t key, uint64_t id) {
    if (key != 0) pairs_.erase({key, id});
  }
  bool empty() const { return pairs_.empty(); }

  // The lowest id of `key` that `accepts`; 0 if there is none. `accepts` must not change the index.
  template <class Accepts>
  uint64_t FindIf(uint64_t key, const Accepts& accepts) const {
    for (auto at = pairs_.lower_bound({key, 0}); at != pairs_.end() && at->first == key; ++at) {
      if (accepts(at->second)) return at->second;
    }
    return 0;
  }

  // Visits the ids of `key` in ascending order. `visit` may change the index.
  template <class Visit>
  void ForEach(uint64_t key, const Visit& visit) const {
    for (auto at = pairs_.lower_bound({key, 0}); at != pairs_.end() && at->first == key;) {
      const uint64_t id = at->second;
      visit(id);
      at = pairs_.upper_bound({key, id});
    }
  }

 private:
  absl::btree_set<std::pair<uint64_t, uint64_t>> pairs_;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_ID_INDEX_H_
