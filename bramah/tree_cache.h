// TreeCache: a continuously updated in-memory copy of everything below a directory:
//
//   bramah::TreeCache settings(*keeper, "/ls/local/settings");
//   if (absl::Status loaded = settings.AwaitLoaded(); !loaded.ok()) return loaded;
//   std::optional<bramah::TreeCache::Node> limit = settings.Find("web/limit");
//
// The copy lags the cell by a few round trips and, unlike Options::cache, never delays a write. A node never goes back to an
// older version unless the cell is restored, but changes to different nodes may be reordered, and changes to one node
// coalesced. The cache uses one handle per directory. It omits nodes that the principal may not read; see RecheckAcls.
#ifndef BRAMAH_BRAMAH_TREE_CACHE_H_
#define BRAMAH_BRAMAH_TREE_CACHE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "bramah/client.h"
#include "bramah/session_keeper.h"

namespace bramah {

class TreeCopy;

class TreeCache {
 public:
  struct Node {
    bool directory = false;
    std::string contents = {};
    uint64_t generation = 0;  // See Stat::generation.
    uint64_t instance = 0;    // See Stat::instance.
  };
  // Receives each change after it is applied to the copy, including the initial load. `node` is nullopt after a removal. `name`
  // is relative to the cached directory, such as "web/limit".
  using OnChange = std::function<void(const std::string& name, const std::optional<Node>& node)>;
  // Reports, in order with OnChange, that the copy has all children in a directory's latest listing, including any that replaced
  // another. "" is the cached directory itself. In each session the calls start once everything is loaded. A missing directory
  // is not reported.
  using OnCaughtUp = std::function<void(const std::string& directory)>;

  // Caches `path` until the session ends. Loads in the background. A missing directory counts as empty.
  TreeCache(Session& session, std::string_view path, OnChange on_change = nullptr, OnCaughtUp on_caught_up = nullptr);
  // Caches `path` across all of the keeper's sessions.
  TreeCache(SessionKeeper& keeper, std::string_view path, OnChange on_change = nullptr, OnCaughtUp on_caught_up = nullptr);

  // Returns the node with this relative name, or nullopt. Reads from memory, regardless of status().
  std::optional<Node> Find(std::string_view name) const;
  // Returns all nodes by relative name. Reads from memory, regardless of status().
  std::map<std::string, Node> All() const;
  // Returns the relative names of the files that the copy lacks, and of the directories whose children it lacks, because the
  // principal may not read them. Reads from memory, regardless of status().
  std::set<std::string> Unreadable() const;
  // Returns OK if the copy is loaded and being updated, and kUnavailable while it is loading or no master responds. Any other
  // error says why updates have stopped. Does not contact the cell.
  absl::Status status() const;
  // Returns for how long the loaded copy has known of a change that it is still reading, or has been looking for changes that a
  // failover hid; else zero. status() is OK meanwhile. For a directory that changes faster than it can be read, the time starts
  // again after eight listings.
  absl::Duration behind_for() const;
  // Waits until status() is OK or loading has failed, for the session's timeout at most.
  absl::Status AwaitLoaded();
  Pending<void> AwaitLoadedAsync();
  // Drops the nodes that the principal may no longer read, and loads those that it now may, in the background. A change of ACLs
  // raises no event, so call this periodically to follow them. It costs a listing per directory, and a read per node whose read
  // ACL differs from its directory's. Does nothing while the previous check is in flight. Each later session of a keeper makes
  // one.
  void RecheckAcls();

 private:
  std::shared_ptr<TreeCopy> copy_;  // Null after a move.
  std::optional<Subscription> subscription_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_TREE_CACHE_H_
