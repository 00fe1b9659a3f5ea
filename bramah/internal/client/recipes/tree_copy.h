// TreeCopy: the nodes that a TreeCache has, through all its sessions. The library's thread changes it, and any thread reads it.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_COPY_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_COPY_H_

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bramah/internal/client/session_link.h"
#include "bramah/tree_cache.h"

namespace bramah {

class TreeFollower;

class TreeCopy : public std::enable_shared_from_this<TreeCopy> {
 public:
  using Node = TreeCache::Node;

  // `loop` null: it will never be loaded. `timeout` is that of AwaitLoaded.
  TreeCopy(std::shared_ptr<Loop> loop, std::shared_ptr<const CallThreads> threads, Duration timeout,
           TreeCache::OnChange on_change, TreeCache::OnCaughtUp on_caught_up);

  // ---- any thread
  const std::shared_ptr<Callbacks>& callbacks() const { return callbacks_; }
  std::optional<Node> Find(std::string_view name) const;
  std::map<std::string, Node> All() const;
  std::set<std::string> Unreadable() const;
  absl::Status status() const;
  Duration behind_for() const;
  Pending<void> AwaitLoaded();
  // Null if it is never loaded.
  const std::shared_ptr<Loop>& loop() const { return loop_; }

  // ---- the library's thread
  // Null if there is none; valid until the next change.
  const Node* Peek(const std::string& name) const;
  // The names of the nodes directly in `directory`; "" is the top.
  std::vector<std::string> ChildrenOf(const std::string& directory) const;
  const std::set<std::string>& unreadable() const { return unreadable_; }
  void Put(const std::string& name, Node node);
  void SetUnreadable(const std::string& name, bool unreadable);
  // With everything below it.
  void Remove(const std::string& name);
  // Whether the copy was last loaded from another cell, as before a restore.
  bool IsOfOtherCell(uint64_t cell_id) const { return cell_id_ != cell_id; }
  // Who keeps it up to date at present.
  std::weak_ptr<TreeFollower>& follower() { return follower_; }
  // An earlier failure stays the status until the load has ended.
  void Loading(const std::shared_ptr<SessionLink>& link);
  // The start of TreeCache::behind_for; kNever: it is not behind.
  std::atomic<Time>& behind_since() { return behind_since_; }
  // While no session can be opened, status() and AwaitLoaded give this cause.
  void Unreached(const absl::Status& why);
  void Loaded(const std::shared_ptr<SessionLink>& link);
  void CaughtUp(const std::string& directory);
  void Fail(const absl::Status& status);

 private:
  struct Waiter {
    Pending<void>::Promise promise;
    std::unique_ptr<Loop::Alarm> alarm;
  };

  bool inherited() const { return loop_ != nullptr && loop_->inherited(); }
  void Settle(const absl::Status& status, const std::shared_ptr<SessionLink>& link);
  void Tell(const std::string& name, const std::optional<Node>& node);

  const std::shared_ptr<Loop> loop_;
  const std::shared_ptr<const CallThreads> threads_;
  const Duration timeout_;
  const TreeCache::OnChange on_change_;
  const TreeCache::OnCaughtUp on_caught_up_;
  const std::shared_ptr<Callbacks> callbacks_;
  mutable std::mutex mutex_;  // for readers of the next five on other threads
  std::map<std::string, Node, std::less<>> nodes_;
  std::set<std::string> unreadable_;
  std::optional<absl::Status> status_;  // none: it is loading
  absl::Status unreached_;
  std::weak_ptr<SessionLink> link_;     // that it follows
  std::map<uint64_t, Waiter> waiters_;
  uint64_t last_waiter_ = 0;
  uint64_t cell_id_ = 0;
  std::atomic<Time> behind_since_ = kNever;
  std::weak_ptr<TreeFollower> follower_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_COPY_H_
