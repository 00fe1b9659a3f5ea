// Watches: which connection waits for changes of which path. They are the master's soft state and end with their connection; a
// client sets them again on the next one.
#ifndef BRAMAH_CORE_ZK_WATCHES_H_
#define BRAMAH_CORE_ZK_WATCHES_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/base/ids.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

// Names a client's connection at the master.
using ConnectionId = StrongId<struct ZkConnectionTag, uint64_t>;

// Bits of a set of watches on one path.
inline constexpr uint8_t kDataWatch = 1;   // fires once: for a creation, new data or the deletion
inline constexpr uint8_t kChildWatch = 2;  // fires once: for a change of the children, or the deletion
inline constexpr uint8_t kPersistentWatch = 4;
inline constexpr uint8_t kRecursiveWatch = 8;  // persistent, also below the path, but not for changes of the children

class Watches {
 public:
  struct Usage {
    size_t paths = 0;
    uint64_t bytes = 0;  // an estimate of the memory
  };

  void Add(ConnectionId connection, std::string_view path, uint8_t kinds);
  // Whether the connection has any of `kinds` on the path.
  bool Has(ConnectionId connection, std::string_view path, uint8_t kinds) const;
  void Remove(ConnectionId connection, std::string_view path, uint8_t kinds);
  void RemoveAll(ConnectionId connection);
  // Removes at most `most` pairs of a connection and a path, whichever they are.
  void RemoveSome(size_t most);

  // Who is to be told of the change, each once and in order. Removes the one-shot watches that fire.
  std::vector<ConnectionId> Fire(const Change& change);

  Usage UsageOf(ConnectionId connection) const;
  size_t connections() const { return by_connection_.size(); }
  size_t paths() const { return by_path_.size(); }
  // Pairs of a connection and a path.
  size_t size() const { return size_; }

 private:
  struct Owned {
    absl::btree_set<std::string> paths;
    uint64_t bytes = 0;
  };

  void Collect(std::string_view path, uint8_t kinds, std::vector<ConnectionId>& hits) const;

  std::map<std::string, absl::btree_map<ConnectionId, uint8_t>, std::less<>> by_path_;
  absl::btree_map<ConnectionId, Owned> by_connection_;
  size_t size_ = 0;
  size_t recursive_ = 0;  // of those pairs
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_WATCHES_H_
