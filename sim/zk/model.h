// ZkModel: what ZooKeeper answers, written as plainly as possible and without the core's code. It is given the clients' own
// requests in the order of the log, and remembers every state.
#ifndef BRAMAH_SIM_ZK_MODEL_H_
#define BRAMAH_SIM_ZK_MODEL_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/zk/jute.h"
#include "core/zk/store/error.h"
#include "core/zk/store/tree.h"
#include "sim/zk/request.h"

namespace bramah::sim {

// What follows the zxid of a response.
struct ZkAnswer {
  zk::Error error = zk::Error::kOk;
  std::string body = {};
  friend bool operator==(const ZkAnswer&, const ZkAnswer&) = default;
};

struct ZkEvent {
  enum Kind : uint8_t { kCreated = 1, kDeleted = 2, kDataChanged = 3, kChildrenChanged = 4 };
  Kind kind = kCreated;
  std::string path;
  int32_t state = 3;  // SyncConnected
  friend bool operator==(const ZkEvent&, const ZkEvent&) = default;
};

class ZkModel {
 public:
  struct Node {
    std::optional<std::string> data = "";
    Position czxid = {};
    Position mzxid = {};
    Position pzxid = {};
    int64_t ctime = 0;
    int64_t mtime = 0;
    int32_t version = 0;
    int32_t cversion = 0;
    int32_t aversion = 0;
    int32_t children_made = 0;
    SessionId owner = {};
    bool container = false;
    int64_t ttl_ms = 0;
    ZkAcl acl = {};
    uint64_t ordinal = 0;  // of its creation
    std::set<std::string> children = {};
  };
  struct Change {
    Position zxid;
    ZkEvent event;
    ZkAcl acl = {};
  };
  // Who writes, and when.
  struct Writer {
    Position zxid;
    SessionId session;
    ZkCaller caller;
    int64_t date_ms = 0;
    int64_t ephemerals_max = 0;  // of its session
    bool ttls = true;            // likewise
    size_t full_at = SIZE_MAX;   // this operation would make the state outgrow the master's volume
  };

  ZkModel();
  // What a restore keeps of a backup: everything but the ephemeral znodes.
  explicit ZkModel(const zk::Tree& backup);
  // A restore deletes those at zxids of its own choice, which are in no log. Takes them from the restored tree, if they are new.
  void LearnRestoreZxids(const zk::Tree& restored);

  ZkAnswer Write(const Writer& writer, const ZkRequest& request);
  void EndSession(Position zxid, SessionId session);
  // Deletes it if it is a container that had children and has none, or has none and has outlived its TTL at that date.
  void Reap(Position zxid, const std::string& path, int64_t date_ms);

  // The response after the entry at `zxid`; nothing for requests that look for a watch.
  std::optional<ZkAnswer> Read(Position zxid, SessionId session, const ZkCaller& caller, const ZkRequest& request) const;
  // Null if it did not exist then.
  const Node* At(Position zxid, const std::string& path) const;
  const std::map<std::string, Node>& nodes() const { return nodes_; }
  const std::vector<Change>& changes() const { return changes_; }

 private:
  zk::Error Do(const Writer& writer, const ZkRequest& request, zk::JuteWriter& out);
  zk::Error Create(const Writer& writer, const ZkRequest& request, zk::JuteWriter& out);
  ZkAnswer Multi(const Writer& writer, const ZkRequest& request);
  ZkAnswer ReadNode(Position zxid, const ZkCaller& caller, const ZkRequest& request) const;
  std::string MultiRead(Position zxid, const ZkCaller& caller, const ZkRequest& request) const;
  // The znodes whose paths begin with `prefix`, by their ordinals.
  std::map<uint64_t, std::string> Below(Position zxid, const std::string& prefix) const;
  void Erase(Position zxid, const std::string& path);
  // Adds the touched znodes to their histories.
  void Remember(Position zxid);

  std::map<std::string, Node> nodes_;
  std::map<std::string, std::vector<std::pair<Position, std::optional<Node>>>> histories_;
  std::set<std::string> touched_;
  std::set<std::string> undated_;  // parents of the znodes that a restore deleted
  std::vector<Change> changes_;
  uint64_t created_ = 0;
  int64_t ephemerals_left_ = 0;  // for the current write; what a multi deletes makes no room in it
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_MODEL_H_
