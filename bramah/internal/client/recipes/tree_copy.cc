#include "bramah/internal/client/recipes/tree_copy.h"

#include <algorithm>
#include <utility>

#include "bramah/internal/client/outcome_status.h"
#include "core/base/problem.h"

namespace bramah {
namespace {

absl::Status NotCurrent(std::string_view cause) {
  return StatusWith(absl::StatusCode::kUnavailable, "unavailable", cause, "wait, or see 'bramah status'");
}

constexpr char kStillLoading[] = "the tree is still being loaded";
// The first name that sorts behind everything below `name` ends in this.
constexpr char kBehindSlash = '/' + 1;

}  // namespace

TreeCopy::TreeCopy(std::shared_ptr<Loop> loop, std::shared_ptr<const CallThreads> threads, Duration timeout,
                   TreeCache::OnChange on_change, TreeCache::OnCaughtUp on_caught_up)
    : loop_(std::move(loop)),
      threads_(std::move(threads)),
      timeout_(timeout),
      on_change_(std::move(on_change)),
      on_caught_up_(std::move(on_caught_up)),
      callbacks_(std::make_shared<Callbacks>(threads_ == nullptr ? nullptr : threads_->program)) {}

std::optional<TreeCopy::Node> TreeCopy::Find(std::string_view name) const {
  if (inherited()) return std::nullopt;
  const std::lock_guard lock(mutex_);
  const auto found = nodes_.find(name);
  return found == nodes_.end() ? std::nullopt : std::optional(found->second);
}

std::map<std::string, TreeCopy::Node> TreeCopy::All() const {
  if (inherited()) return {};
  const std::lock_guard lock(mutex_);
  return {nodes_.begin(), nodes_.end()};
}

std::set<std::string> TreeCopy::Unreadable() const {
  if (inherited()) return {};
  const std::lock_guard lock(mutex_);
  return unreadable_;
}

absl::Status TreeCopy::status() const {
  if (inherited()) return InheritedByFork();
  std::unique_lock lock(mutex_);
  if (!unreached_.ok()) return CopyOf(unreached_);
  const bool loaded = status_.has_value();
  if (loaded && !status_->ok()) return CopyOf(*status_);
  const std::shared_ptr<SessionLink> link = link_.lock();
  lock.unlock();
  if (link == nullptr) return NotCurrent(kStillLoading);
  const SessionStatus session = link->status();
  if (session.state != SessionState::kActive) return NotCurrent(Problem::FromLine(session.why).cause);
  return loaded ? absl::OkStatus() : NotCurrent(kStillLoading);
}

Duration TreeCopy::behind_for() const {
  if (inherited()) return 0;
  std::unique_lock lock(mutex_);
  const std::shared_ptr<SessionLink> link = link_.lock();
  lock.unlock();
  const Time since = std::min<Time>(behind_since_, link == nullptr ? kNever : link->rereading_since());
  return since == kNever ? 0 : loop_->Now() - since;
}

Pending<void> TreeCopy::AwaitLoaded() {
  const bool has_thread = loop_ != nullptr && !inherited();
  const Pending<void>::Promise promise(has_thread ? threads_ : nullptr);
  if (!has_thread) {
    promise.Set(status());
    return Pending<void>(promise);
  }
  loop_->Post([self = shared_from_this(), promise] {
    if (self->status_.has_value()) return promise.Set(self->status());
    const uint64_t number = ++self->last_waiter_;
    const Waiter& waiter = self->waiters_[number] = {promise, self->loop_->MakeAlarm()};
    promise.OnCancel([self, number] { self->waiters_.erase(number); });
    if (self->timeout_ >= kNever - self->loop_->Now()) return;
    waiter.alarm->Set(self->loop_->Now() + self->timeout_, [self, number] {
      if (const auto late = self->waiters_.extract(number)) late.mapped().promise.Set(self->status());
    });
  });
  return Pending<void>(promise);
}

const TreeCopy::Node* TreeCopy::Peek(const std::string& name) const {
  const auto found = nodes_.find(name);
  return found == nodes_.end() ? nullptr : &found->second;
}

std::vector<std::string> TreeCopy::ChildrenOf(const std::string& directory) const {
  const std::string prefix = directory.empty() ? "" : directory + "/";
  std::vector<std::string> children;
  for (auto at = nodes_.lower_bound(prefix); at != nodes_.end() && at->first.starts_with(prefix);) {
    const size_t slash = at->first.find('/', prefix.size());
    if (slash == std::string::npos) {
      children.push_back(at++->first);
    } else {
      at = nodes_.lower_bound(at->first.substr(0, slash) + kBehindSlash);
    }
  }
  return children;
}

void TreeCopy::Put(const std::string& name, Node node) {
  const Node* const old = Peek(name);
  if (old != nullptr && old->instance == node.instance && old->generation == node.generation && old->contents == node.contents) {
    return;
  }
  {
    const std::lock_guard lock(mutex_);
    nodes_[name] = node;
  }
  Tell(name, std::move(node));
}

void TreeCopy::SetUnreadable(const std::string& name, bool unreadable) {
  const std::lock_guard lock(mutex_);
  if (unreadable) {
    unreadable_.insert(name);
  } else {
    unreadable_.erase(name);
  }
}

// Children are told before their directory.
void TreeCopy::Remove(const std::string& name) {
  std::vector<std::string> gone;
  {
    const std::lock_guard lock(mutex_);
    unreadable_.erase(name);
    unreadable_.erase(unreadable_.lower_bound(name + "/"), unreadable_.lower_bound(name + kBehindSlash));
    const bool existed = nodes_.erase(name) > 0;
    if (existed) gone.push_back(name);
    const auto end = nodes_.lower_bound(name + kBehindSlash);
    for (auto at = nodes_.lower_bound(name + "/"); at != end; at = nodes_.erase(at)) gone.push_back(at->first);
  }
  for (auto at = gone.rbegin(); at != gone.rend(); ++at) Tell(*at, std::nullopt);
}

void TreeCopy::Tell(const std::string& name, const std::optional<Node>& node) {
  if (on_change_ != nullptr) callbacks_->Run([self = shared_from_this(), name, node] { self->on_change_(name, node); });
}

void TreeCopy::CaughtUp(const std::string& directory) {
  if (on_caught_up_ != nullptr) callbacks_->Run([self = shared_from_this(), directory] { self->on_caught_up_(directory); });
}

void TreeCopy::Loading(const std::shared_ptr<SessionLink>& link) {
  behind_since_ = kNever;
  const std::lock_guard lock(mutex_);
  link_ = link;
  if (status_.has_value() && status_->ok()) status_.reset();
  unreached_ = absl::OkStatus();
}

void TreeCopy::Unreached(const absl::Status& why) {
  const std::lock_guard lock(mutex_);
  unreached_ = CopyOf(why);
}

void TreeCopy::Loaded(const std::shared_ptr<SessionLink>& link) {
  cell_id_ = link->cell_id();
  Settle(absl::OkStatus(), link);
}

void TreeCopy::Fail(const absl::Status& status) { Settle(status, nullptr); }

void TreeCopy::Settle(const absl::Status& status, const std::shared_ptr<SessionLink>& link) {
  {
    const std::lock_guard lock(mutex_);
    status_ = CopyOf(status);
    unreached_ = absl::OkStatus();
    link_ = link;
  }
  for (const auto& [number, waiter] : std::exchange(waiters_, {})) waiter.promise.Set(status);
}

}  // namespace bramah
