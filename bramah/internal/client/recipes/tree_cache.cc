#include "bramah/tree_cache.h"

#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/recipes/keeper.h"
#include "bramah/internal/client/recipes/tree_copy.h"
#include "bramah/internal/client/recipes/tree_follower.h"

namespace bramah {
namespace {

std::shared_ptr<TreeCopy> UnusableCopy(const absl::Status& why) {
  const auto copy = std::make_shared<TreeCopy>(nullptr, nullptr, 0, nullptr, nullptr);
  copy->Fail(why);
  return copy;
}

absl::Status TreeCacheGone() { return absl::AbortedError("the TreeCache or its SessionKeeper was destroyed; create another"); }

}  // namespace

TreeCache::TreeCache(Session& session, std::string_view path, OnChange on_change, OnCaughtUp on_caught_up) {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  if (link == nullptr) {
    copy_ = UnusableCopy(NothingLeft());
    return;
  }
  copy_ =
      std::make_shared<TreeCopy>(link->loop(), link->threads(), link->timeout(), std::move(on_change), std::move(on_caught_up));
  const auto fail = [copy = copy_](const absl::Status& why) { copy->Fail(why); };
  const auto follower = std::make_shared<TreeFollower>(link, std::string(path), copy_, fail);
  link->Run([follower] { follower->Begin(); });
  const auto end = [follower, fail] {
    follower->End();
    fail(TreeCacheGone());
  };
  subscription_ = Internal::MakeSubscription({copy_->callbacks(), [link, end] { link->Run(end); }});
}

TreeCache::TreeCache(SessionKeeper& keeper, std::string_view path, OnChange on_change, OnCaughtUp on_caught_up) {
  const std::shared_ptr<Keeper>& kept = Internal::KeeperOf(keeper);
  if (kept == nullptr) {
    copy_ = UnusableCopy(NothingLeft());
    return;
  }
  copy_ =
      std::make_shared<TreeCopy>(kept->loop(), kept->threads(), kept->timeout(), std::move(on_change), std::move(on_caught_up));
  const auto attempt = [copy = copy_, name = std::string(path)](const std::shared_ptr<SessionLink>& link, const auto& failed) {
    const auto follower = std::make_shared<TreeFollower>(link, name, copy, [link, copy, failed](const absl::Status& why) {
      if (link->ending()) return;
      if (!IsFinal(why)) failed();
      copy->Fail(why);
    });
    follower->Begin();
    return [follower, copy] {
      follower->End();
      copy->Loading(nullptr);
    };
  };
  subscription_ = kept->Keep(
      copy_->callbacks(), attempt, [copy = copy_] { copy->Fail(TreeCacheGone()); },
      [copy = copy_](const absl::Status& why) { copy->Unreached(why); });
}

void TreeCache::RecheckAcls() {
  if (copy_ == nullptr || copy_->loop() == nullptr) return;
  copy_->loop()->Post([copy = copy_] {
    if (const std::shared_ptr<TreeFollower> follower = copy->follower().lock()) follower->RecheckAcls();
  });
}

std::optional<TreeCache::Node> TreeCache::Find(std::string_view name) const {
  return copy_ == nullptr ? std::nullopt : copy_->Find(name);
}

std::map<std::string, TreeCache::Node> TreeCache::All() const {
  return copy_ == nullptr ? std::map<std::string, Node>() : copy_->All();
}

absl::Status TreeCache::status() const { return copy_ == nullptr ? NothingLeft() : copy_->status(); }

std::set<std::string> TreeCache::Unreadable() const { return copy_ == nullptr ? std::set<std::string>() : copy_->Unreadable(); }

absl::Duration TreeCache::behind_for() const { return absl::Nanoseconds(copy_ == nullptr ? 0 : copy_->behind_for()); }

absl::Status TreeCache::AwaitLoaded() {
  return Wait([this] { return AwaitLoadedAsync(); });
}

Pending<void> TreeCache::AwaitLoadedAsync() {
  return copy_ == nullptr ? Failed<void>(nullptr, NothingLeft()) : copy_->AwaitLoaded();
}

}  // namespace bramah
