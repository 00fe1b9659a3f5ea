// Tree: the znodes, with a digest of them and their size. It enforces no rules; Store does.
#ifndef BRAMAH_CORE_ZK_STORE_TREE_H_
#define BRAMAH_CORE_ZK_STORE_TREE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/container/btree_map.h"
#include "core/base/blob.h"
#include "core/base/box.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/id_map.h"
#include "core/base/ids.h"

namespace bramah::zk {

// Rises with each creation, so a parent has a smaller one than its children. Clients never see it.
using ZnodeId = StrongId<struct ZnodeTag, uint64_t>;

// What a snapshot holds of a znode. A zxid is the position of a log entry, or was imported. Counters wrap around.
struct Record {
  ZnodeId id = {};
  ZnodeId parent = {};  // none: the root
  Blob name = {};
  Blob data = {};
  Blob acl = {};
  Position czxid = {};  // of its creation
  Position mzxid = {};  // of the latest change of its data
  Position pzxid = {};  // of the latest creation or deletion of a child
  int64_t ctime = 0;    // Unix time in milliseconds, as the next
  int64_t mtime = 0;
  SessionId owner = {};  // of an ephemeral znode
  uint64_t ttl_ms = 0;   // if not 0, it is deleted when it has no children and its mtime is older than this
  uint32_t version = 0;
  uint32_t aversion = 0;
  uint32_t children_made = 0;  // the number of the next sequential child
  bool null_data = false;
  bool container = false;
};

struct Znode : Record {
  using Children = absl::btree_map<std::string_view, ZnodeId>;  // the names belong to the children

  uint32_t child_count() const { return children ? static_cast<uint32_t>(children->size()) : 0; }

  uint32_t descendants = 0;
  uint64_t data_hash = 0;
  Box<Children> children = {};
};

inline ZnodeId IdOf(const Znode& node) { return node.id; }
inline Znode FormerOf(const Znode& node) { return {static_cast<const Record&>(node)}; }

// A znode as clients are told of it.
struct Stat {
  Position czxid;
  Position mzxid;
  int64_t ctime = 0;
  int64_t mtime = 0;
  uint32_t version = 0;
  uint32_t cversion = 0;  // creations and deletions of children
  uint32_t aversion = 0;
  SessionId owner;
  uint32_t data_length = 0;
  uint32_t child_count = 0;
  Position pzxid;
};
Stat StatOf(const Znode& node);

class Tree {
 public:
  // Null if there is none; any text may be given as `path`. Valid until that znode is removed.
  const Znode* Find(std::string_view path) const;
  const Znode* Find(ZnodeId id) const { return nodes_.Find(id); }
  const Znode* FindChild(const Znode& parent, std::string_view name) const;
  std::string PathOf(const Znode& node) const;

  // REQUIRES: its id is greater than all, and its parent exists and has no child of that name; or it is the first, the root.
  const Znode& Add(Record record);
  // REQUIRES: it has no children, and is not the root.
  void Remove(ZnodeId id);
  // Calls `edit(Record&)`, which may change anything but the id, the parent and the name.
  template <class Edit>
  void Change(ZnodeId id, const Edit& edit);

  // `acl` as a Blob, shared with `neighbour` or with the result of the previous call if it is equal.
  Blob ShareAcl(std::string_view acl, const Blob& neighbour);

  const IdMap<ZnodeId, Znode>& nodes() const { return nodes_; }
  // Of all names, data and ACLs.
  uint64_t bytes() const { return bytes_; }
  uint64_t digest() const { return digest_; }
  uint64_t DigestSlow() const;

  // See IdMap.
  void BeginTour() { nodes_.BeginTour(); }
  template <class Visit>
  bool VisitNext(const Visit& visit) {
    return nodes_.VisitNext(visit);
  }

 private:
  void Count(const Znode& node);
  void Discount(const Znode& node);
  void AddDescendants(ZnodeId from, uint32_t more);

  IdMap<ZnodeId, Znode> nodes_;
  ZnodeId root_;
  Blob latest_acl_;
  uint64_t bytes_ = 0;
  uint64_t digest_ = 0;
};

template <class Edit>
void Tree::Change(ZnodeId id, const Edit& edit) {
  BRAMAH_CHECK(Find(id) != nullptr);
  Znode& node = *nodes_.Find(id);
  const Blob data = node.data;
  Discount(node);
  edit(static_cast<Record&>(node));
  if (!(node.data == data)) node.data_hash = Hash64(node.data.view());
  Count(node);
}

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_TREE_H_
