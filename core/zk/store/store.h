// Store: the replicated state of a cell's ZooKeeper clients, their znodes and sessions, as a deterministic state machine. It is a
// namespace of its own beside the cell's files [D-88], and knows nothing of connections, watches or opcodes.
#ifndef BRAMAH_CORE_ZK_STORE_STORE_H_
#define BRAMAH_CORE_ZK_STORE_STORE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "core/base/blob.h"
#include "core/base/bytes.h"
#include "core/base/id_map.h"
#include "core/base/ids.h"
#include "core/zk/store/error.h"
#include "core/zk/store/transaction.h"
#include "core/zk/store/tree.h"

namespace bramah::zk {

struct Session {
  SessionId id;
  std::string password;
  std::string principal;
  uint32_t timeout_ms = 0;
  bool certified = false;  // a certificate proved the principal, so only that one may resume the session
  bool evicted = false;    // by an operator: no master lets it be resumed [D-76]
  absl::btree_set<ZnodeId> ephemerals = {};
};

inline SessionId IdOf(const Session& session) { return session.id; }

// A snapshot takes about so much for a node or znode, beside its name and contents.
inline constexpr uint64_t kStoredNodeBytes = 128;

// What the cell's quotas leave.
struct Room {
  uint64_t bytes = 0;       // more of names, data and ACLs
  uint64_t sessions = 0;    // more
  uint64_t children = 0;    // of one znode, in all
  uint64_t ephemerals = 0;  // of one session, in all
};

// Something that watches tell of. The numbers are those of ZooKeeper's events.
struct Change {
  enum Kind : uint8_t { kCreated = 1, kDeleted = 2, kDataChanged = 3, kChildrenChanged = 4 };
  Kind kind = kCreated;
  std::string path;
  Blob acl;  // that the znode had then
};

// What a transaction did.
struct Result {
  struct Part {
    std::string path;  // of a creation
    Stat stat;         // right after the operation, unless that is a deletion
  };
  Error error = Error::kOk;
  size_t failed = 0;            // kWrite: the operation that has the error
  std::vector<Part> parts;      // kWrite: one for each operation, if there is no error
  std::vector<Change> changes;  // in order
  SessionId ended;

  void Clear();  // keeps capacity
};

class Store {
 public:
  // With the root and /zookeeper, as a new ZooKeeper has them.
  Store();

  // Applies the transaction of the entry at `zxid`. Total: any bytes give a result, and one with an error has changed nothing.
  // REQUIRES: `zxid` is greater than all before.
  void Apply(Position zxid, SessionId session, std::string_view transaction, const Room& room, Result& result);
  // False if the session does not exist or was evicted before.
  bool Evict(SessionId session);
  // Ends a session as the entry at `zxid` would. REQUIRES: it exists.
  void End(Position zxid, SessionId session, Result& result);

  const Tree& tree() const { return tree_; }
  const IdMap<SessionId, Session>& sessions() const { return sessions_; }
  // Containers that had children and have none now.
  const absl::btree_set<ZnodeId>& empty_containers() const { return empty_containers_; }
  // Znodes with a TTL and without children, by the last Unix millisecond of their lives.
  const absl::btree_set<std::pair<int64_t, ZnodeId>>& expiries() const { return expiries_; }
  size_t ephemeral_count() const { return ephemeral_count_; }
  // Whether it has ever had what HasExtras names. Its encoding then differs.
  bool has_extras() const { return has_extras_; }

  // Kept incrementally; DigestSlow computes it from scratch and must agree.
  uint64_t digest() const;
  uint64_t DigestSlow() const;

  // ---- snapshots (store_format.cc)
  // Writes the state as it is now, a part with each call of SaveNext, while it goes on changing. False: nothing was left.
  void BeginSaving();
  bool SaveNext(ByteWriter& out);
  void Save(ByteWriter& out) const;
  // Replaces this state by the saved one, in which no zxid is beyond `last`. False if Save cannot have written that; the store
  // must then be discarded. `extras`: has_extras() of the saved store.
  bool Load(ByteReader& in, Position last, bool extras);

  // ---- imports, into a new store
  // Gives the znode at `path` everything of `record` but ids and name, and creates it if need be. REQUIRES: the path is valid,
  // its parent exists, and the record has no owner.
  void Import(std::string_view path, Record record);

 private:
  // Applies transaction_, which is not a part.
  void Execute(Position zxid, SessionId session, const Room& room, Result& result);
  void TakePart(Position zxid, SessionId session, const Room& room, Result& result);
  void AddPart(Blob part);
  void DropParts();
  Error Open(Position zxid, const Room& room);
  Error Write(Position zxid, SessionId session, Room room, Result& result);
  void Reap(Position zxid, Result& result);
  void Create(Position zxid, SessionId session, const Operation& operation, Result& result);
  void Update(Position zxid, const Operation& operation, Result& result);
  void Delete(Position zxid, const Znode& node, std::string path, Result& result);
  // These keep the indexes of ephemerals, containers and expiries. A znode is unindexed while its mtime or its children change.
  const Znode& Insert(Record record);
  void Index(const Znode& node);
  void Unindex(const Znode& node);
  uint64_t WithExtras(uint64_t digest, uint64_t parts_digest) const;
  template <class Edit>
  void ChangeSession(SessionId id, const Edit& edit);
  static uint64_t HashOf(const Session& session);
  void SaveHead(ByteWriter& out) const;
  bool LoadSession(ByteReader& in, Position last);
  bool LoadZnode(ByteReader& in, Position last, Blob& acl);

  Tree tree_;
  IdMap<SessionId, Session> sessions_;
  ZnodeId latest_id_;
  uint64_t sessions_digest_ = 0;
  absl::btree_set<ZnodeId> empty_containers_;
  absl::btree_set<std::pair<int64_t, ZnodeId>> expiries_;
  size_t ephemeral_count_ = 0;
  bool has_extras_ = false;
  std::vector<Blob> parts_;  // of a transaction whose last part has not been applied
  uint64_t parts_bytes_ = 0;
  uint64_t parts_digest_ = 0;
  Transaction transaction_;  // the one being applied; reused
  std::string saving_head_;  // not written yet
  Blob saved_acl_;           // of the znode that was saved last
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_STORE_H_
