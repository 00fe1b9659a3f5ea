// RemoveTree of bramah/recipes.h.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/recipe_steps.h"
#include "bramah/internal/client/recipes/tree_listing.h"
#include "bramah/recipes.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "net_real/base/words.h"

namespace bramah {
namespace {

constexpr size_t kRemovalsInFlightMax = 16;

// The state of a call of RemoveTree. It lists the whole tree, and then removes one level after the other, the deepest first. The
// cell judges a batch by the state before it, so a directory cannot be in the batch of its children.
class TreeRemoval : public std::enable_shared_from_this<TreeRemoval> {
 public:
  // With a `sequencer`, each group of removals is fenced by that.
  TreeRemoval(const std::shared_ptr<SessionLink>& link, std::string_view top, std::optional<std::string_view> sequencer,
              const RemoveOptions& options)
      : link_(link), top_(top), sequencer_(sequencer), options_(options), promise_(PromiseOf<uint64_t>(link)) {}

  // The cell refuses to remove a held lock in any case. `locks` only keeps this from emptying the directory of a running job.
  Pending<uint64_t> Begin(const Pending<std::vector<Entry>>& listing,
                          const std::optional<Pending<std::vector<LockInfo>>>& locks) {
    promise_.OnCancel([listing, locks] {
      listing.Cancel();
      if (locks.has_value()) locks->Cancel();
    });
    Continue(link_, listing, [self = shared_from_this(), locks](const absl::StatusOr<std::vector<Entry>>& nodes) {
      if (!nodes.ok()) return self->promise_.Set(nodes.status());
      self->Divide(*nodes);
      if (!locks.has_value()) return self->Next();
      Continue(self->link_, *locks, [self](const absl::StatusOr<std::vector<LockInfo>>& listed) {
        self->failure_ = listed.ok() ? self->RefuseHeldLocks(*listed) : listed.status();
        self->Next();
      });
    });
    return Pending<uint64_t>(promise_);
  }

 private:
  using Group = std::vector<std::string>;  // the nodes that one request removes
  using Level = std::vector<Group>;

  absl::Status RefuseHeldLocks(const std::vector<LockInfo>& locks) const {
    const std::optional<Sequencer> fence = ParseSequencer(net_real::Trimmed(sequencer_.value_or("")));
    for (const LockInfo& lock : locks) {
      const bool is_fence = fence.has_value() && fence->path == ParseGlobalName(lock.path).value_or(GlobalName()).path;
      const auto own = std::ranges::count(lock.holders, IdText(link_->id()), &LockParty::session);
      if (std::ssize(lock.holders) > own + (is_fence ? 1 : 0)) return StatusOf(v1::LOCK_CONFLICT, lock.path, v1::DELETE);
    }
    return absl::OkStatus();
  }

  void Divide(const std::vector<Entry>& nodes) {
    levels_.push_back(Level{Group{top_}});
    for (const Entry& node : nodes) {
      const size_t depth = 1 + std::ranges::count(node.name, '/');
      levels_.resize(std::max(levels_.size(), depth + 1));
      Level& level = levels_[depth];
      if (level.empty() || level.back().size() == kBatchPartsMax) level.emplace_back();
      level.back().push_back(MemberName(top_, node.name));
    }
  }

  // After a failure it waits for the requests in flight, so that the error can count what they removed.
  void Next() {
    if (promise_.done()) return;
    if (in_flight_ == 0) {
      if (!failure_.ok()) return promise_.Set(WithProgress(failure_));
      if (levels_.back().empty()) levels_.pop_back();
      if (levels_.empty()) return promise_.Set(removed_);
    }
    for (Level& level = levels_.back(); failure_.ok() && in_flight_ < kRemovalsInFlightMax && !level.empty(); level.pop_back()) {
      Remove(level.back());
    }
  }

  void Remove(const Group& group) {
    ++in_flight_;
    const auto ended = [self = shared_from_this(), group](const auto& result) { self->OnRemoved(group, StatusIn(result)); };
    if (group.size() == 1 && !sequencer_.has_value()) return Continue(link_, RemoveAt(link_, group.front(), options_), ended);
    Batch batch;
    if (sequencer_.has_value()) batch.IfHeld(*sequencer_);
    for (const std::string& name : group) batch.Remove(name, options_);
    const std::string others = group.size() == 1 ? "" : " and further nodes";
    Continue(link_, Internal::Commit(batch, link_, absl::StrCat("the removal of ", group.front(), others)), ended);
  }

  // Somebody else may have removed a node in between. That fails its whole batch, so the others are tried singly.
  void OnRemoved(const Group& group, const absl::Status& status) {
    --in_flight_;
    if (status.ok()) {
      removed_ += group.size();
    } else if (!absl::IsNotFound(status)) {
      failure_.Update(status);
    } else if (group.size() > 1) {
      for (const std::string& name : group) levels_.back().push_back(Group{name});
    }
    Next();
  }

  // A request that timed out may have removed more.
  absl::Status WithProgress(const absl::Status& failure) const {
    Explanation said = Explain(failure);
    if (said.word == "not_empty") said.remedy = "stop whoever creates nodes in it, and remove the tree again";
    const char* const nodes_were = removed_ == 1 ? " node was" : " nodes were";
    if (removed_ > 0) absl::StrAppend(&said.cause, " (at least ", removed_, nodes_were, " removed)");
    return StatusWith(failure.code(), said.word, said.cause, said.remedy);
  }

  const std::shared_ptr<SessionLink> link_;
  const std::string top_;
  const std::optional<std::string> sequencer_;
  const RemoveOptions options_;
  const Pending<uint64_t>::Promise promise_;
  std::vector<Level> levels_;  // by depth; the last is being removed, and has the groups that are not in flight
  size_t in_flight_ = 0;
  uint64_t removed_ = 0;
  absl::Status failure_;  // the first
};

Pending<uint64_t> BeginTreeRemoval(Session& session, std::string_view path, std::optional<std::string_view> sequencer,
                                   const RemoveOptions& options) {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  const bool is_root = ParseGlobalName(path).value_or(GlobalName()).path == "/";
  if (is_root) return Failed<uint64_t>(link, StatusOf(v1::ROOT_IS_PERMANENT, path));
  const auto locks = options.force ? std::nullopt : std::optional(session.ListLocksAsync(path));
  return std::make_shared<TreeRemoval>(link, path, sequencer, options)->Begin(ListTree(session, path), locks);
}

}  // namespace

absl::StatusOr<uint64_t> RemoveTree(Session& session, std::string_view path, const RemoveOptions& options) {
  return Wait([&] { return RemoveTreeAsync(session, path, options); });
}

Pending<uint64_t> RemoveTreeAsync(Session& session, std::string_view path, const RemoveOptions& options) {
  return BeginTreeRemoval(session, path, std::nullopt, options);
}

absl::StatusOr<uint64_t> RemoveTreeIfHeld(Session& session, std::string_view path, std::string_view sequencer,
                                          const RemoveOptions& options) {
  return Wait([&] { return RemoveTreeIfHeldAsync(session, path, sequencer, options); });
}

Pending<uint64_t> RemoveTreeIfHeldAsync(Session& session, std::string_view path, std::string_view sequencer,
                                        const RemoveOptions& options) {
  return BeginTreeRemoval(session, path, sequencer, options);
}

}  // namespace bramah
