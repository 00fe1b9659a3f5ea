// CallOrder: a call keeps its place on its path until it ends [D-103]. Some calls take several requests, and the master may
// reorder even single ones, so a call starts only when the session's earlier changes at, above and below its path have ended.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALL_ORDER_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALL_ORDER_H_

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/types/span.h"

namespace bramah {

// Thread-safe.
class CallOrder {
  struct Place;

 public:
  // Consecutive reads of a path share a turn, and so do consecutive Adds. A removal that has begun may wait for a lock's holder,
  // and does not delay changes below it meanwhile.
  enum class Access : uint8_t { kRead, kAdd, kChange, kRemove };
  using Turn = std::shared_ptr<Place>;
  using Start = std::function<void()>;
  using Paths = absl::Span<const std::string_view>;

  // Whether no call has a turn.
  bool idle() const { return idle_; }
  // Queues a call on `paths`, which are within the cell. A read has one. Leave must follow once.
  // Null for a read that need not wait.
  Turn Enter(Paths paths, Access access);
  // Whether all calls before `turn` have ended.
  static bool IsDue(const Turn& turn) { return turn == nullptr || turn->blockers == 0; }
  // Keeps `start` until that is so. Returns false, and keeps nothing, if it is already.
  bool Defer(const Turn& turn, const Start& start);
  // Ends a call that was due. Returns the deferred calls that are due now, in order.
  std::vector<Start> Leave(const Turn& turn);

 private:
  struct Node;
  using Children = std::unordered_map<std::string_view, std::unique_ptr<Node>>;
  // A path that has a turn at or below it. The order of children decides nothing.
  struct Node {
    Node* parent = nullptr;
    std::string name;
    Turn latest;
    Children children;
  };
  using Nodes = absl::InlinedVector<Node*, 1>;
  struct Place {
    Nodes nodes;  // distinct
    Access access = Access::kChange;
    size_t calls = 1;                  // that share it and have not ended
    std::atomic<size_t> blockers = 0;  // earlier turns that have not ended
    std::vector<Turn> successors;
    std::vector<Start> deferred;
  };

  Node* FindOrAdd(std::string_view path);
  Node* AddChild(Node* parent, std::string_view name);
  void Prune(Node* node);
  static bool IsBelow(const Node* node, const Node* ancestor);
  static void CollectSubtree(const Node& node, std::vector<Turn>& turns);

  std::mutex mutex_;
  Node root_;
  std::vector<Children::node_type> spare_;  // pruned, for reuse
  std::atomic<bool> idle_ = true;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALL_ORDER_H_
