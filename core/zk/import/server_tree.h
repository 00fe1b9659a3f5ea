// ServerTree: the znodes as a ZooKeeper server holds them, with the digest that it computes since release 3.6.
//
// The digest is the sum of one CRC32 for each znode outside "/zookeeper/", over its path, data and stat. ACLs count only by
// their versions. The server encodes paths in the default character set of its JVM, so there is a sum for each usual one.
#ifndef BRAMAH_CORE_ZK_IMPORT_SERVER_TREE_H_
#define BRAMAH_CORE_ZK_IMPORT_SERVER_TREE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/zk/store/tree.h"

namespace bramah::zk {

// Continues the checksum `so_far` over `bytes`, as zlib's functions do. The core does not link zlib.
using RunningChecksum = uint32_t (*)(uint32_t so_far, std::string_view bytes);

// The version of the digest that ServerTree computes.
inline constexpr int32_t kTreeDigestVersion = 2;

// What ZooKeeper stores in the place of a session. A TTL is added to the second, in the lower 40 bits.
inline constexpr uint64_t kContainerOwner = uint64_t{1} << 63;
inline constexpr uint64_t kTtlOwner = uint64_t{0xff} << 56;

// Each server maintains these znodes by itself, so neither digests nor counters cover them.
inline bool IsServersOwn(std::string_view path) { return path.starts_with("/zookeeper/"); }

// Null data differs from empty data.
void SetStoredData(std::optional<std::string_view> data, Record& record);

struct ServerNode {
  bool ephemeral() const { return record.owner && record.owner.value() != kContainerOwner && record.ttl_ms == 0; }

  Record record;   // its `owner` is ZooKeeper's field, which also marks containers and TTLs
  size_t acl = 0;  // in the AclTable
};

class ServerTree {
 public:
  explicit ServerTree(RunningChecksum crc32) : crc32_(crc32) {}

  // Null if there is none. The root is "/".
  const ServerNode* Find(std::string_view path) const;
  // Replaces a znode that is there, but not its children.
  void Put(std::string_view path, ServerNode node);
  // These do nothing if there is no such znode. `edit(ServerNode&)` may change anything but the data and the owner.
  void Erase(std::string_view path);
  template <class Edit>
  void Change(std::string_view path, const Edit& edit);

  // The paths of the znodes that have this `owner`.
  std::vector<std::string> OwnedBy(uint64_t owner) const;
  std::vector<std::string> Ephemerals() const;
  bool HasDigest(uint64_t digest) const;

  // Removes the first znode and returns it with its path. A parent precedes its children. Nothing if the tree is empty.
  std::optional<std::pair<std::string, ServerNode>> TakeFirst();

 private:
  static constexpr size_t kCharsets = 3;  // UTF-8, ASCII, ISO 8859-1
  using Sums = std::array<uint64_t, kCharsets>;
  struct Entry {
    ServerNode node;
    std::array<uint32_t, kCharsets> heads = {};  // the CRC of path and data
  };

  // Adds the entry to the digests, or subtracts it.
  void Count(std::string_view path, const Entry& entry, bool add);

  RunningChecksum crc32_;
  std::map<std::string, Entry, std::less<>> entries_;
  std::set<std::pair<uint64_t, std::string>> owned_;
  Sums digests_ = {};
};

template <class Edit>
void ServerTree::Change(std::string_view path, const Edit& edit) {
  const auto entry = entries_.find(path);
  if (entry == entries_.end()) return;
  Count(path, entry->second, false);
  edit(entry->second.node);
  Count(path, entry->second, true);
}

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_IMPORT_SERVER_TREE_H_
