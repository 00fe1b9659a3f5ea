// TreeCache: a copy in memory of everything below a directory, which follows the cell:
//
//   bramah::TreeCache settings(*keeper, "/ls/local/settings");
//   if (absl::Status loaded = settings.AwaitLoaded(); !loaded.ok()) return loaded;
//   std::optional<bramah::TreeCache::Node> limit = settings.Find("web/limit");
//
// It lags the cell by a few round trips; unlike Options::cache it never holds up a write. Each node only moves forward, but
// changes of different nodes may show in another order, and several of one node as one. It takes a handle for each directory.
// What the principal may not read is left out; what becomes readable shows with the next change in its directory, or the next
// session.
#ifndef BRAMAH_BRAMAH_TREE_CACHE_H_
#define BRAMAH_BRAMAH_TREE_CACHE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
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
    uint64_t generation = 0;  // as in Stat
    uint64_t instance = 0;
  };
  // Hears of each change after it was made in the copy, the first load included. Nothing: the node is gone. Names are relative to
  // the directory, "web/limit".
  using OnChange = std::function<void(const std::string& name, const std::optional<Node>& node)>;
  // Hears, in order with OnChange, that all children of a directory's latest listing are in the copy: a child that has replaced
  // another shows by then. "" is the top. In each session the calls begin when all is loaded; there are none for a missing one.
  using OnCaughtUp = std::function<void(const std::string& directory)>;

  // A directory that is missing counts as empty. The first one follows the cell until the session ends, the second for ever.
  TreeCache(Session& session, std::string_view path, OnChange on_change = nullptr, OnCaughtUp on_caught_up = nullptr);
  TreeCache(SessionKeeper& keeper, std::string_view path, OnChange on_change = nullptr, OnCaughtUp on_caught_up = nullptr);

  // These three answer from memory, whatever status() says.
  std::optional<Node> Find(std::string_view name) const;
  std::map<std::string, Node> All() const;
  // OK: the copy is loaded and follows the cell. kUnavailable while it is loading or no master answers; else why it has stopped.
  absl::Status status() const;
  // Waits until status() is OK or loading has failed, for the session's timeout at most.
  absl::Status AwaitLoaded();
  Pending<void> AwaitLoadedAsync();

 private:
  std::shared_ptr<TreeCopy> copy_;  // null: moved away
  std::optional<Subscription> subscription_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_TREE_CACHE_H_
