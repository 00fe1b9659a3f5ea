#include "bramah/internal/client/recipes/tree_listing.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/recipes/recipe_steps.h"

namespace bramah {
namespace {

constexpr size_t kListingsInFlightMax = 128;

// Orders paths by their components, so that "a/b" comes before "a.b".
bool IsBeforeInTree(const Entry& one, const Entry& other) {
  const auto rank = [](char byte) { return byte == '/' ? 0 : static_cast<unsigned char>(byte); };
  return std::ranges::lexicographical_compare(one.name, other.name, {}, rank, rank);
}

class TreeListing : public std::enable_shared_from_this<TreeListing> {
 public:
  using Listed = absl::StatusOr<std::vector<Entry>>;

  TreeListing(std::shared_ptr<SessionLink> link, std::string_view top, bool stale)
      : link_(std::move(link)), top_(top), stale_(stale), promise_(PromiseOf<std::vector<Entry>>(link_)) {}

  // `top` is the listing of the top directory.
  Pending<std::vector<Entry>> Begin(const Pending<std::vector<Entry>>& top) {
    promise_.OnCancel([top] { top.Cancel(); });
    Continue(link_, top, [self = shared_from_this()](const Listed& children) {
      if (!children.ok()) return self->promise_.Set(children.status());
      self->OnListed("", children);
    });
    return Pending<std::vector<Entry>>(promise_);
  }

 private:
  void OnListed(const std::string& prefix, const Listed& children) {
    --in_flight_;
    if (!children.ok() && !absl::IsNotFound(children.status())) promise_.Set(children.status());
    if (promise_.done()) return;
    if (children.ok()) Add(prefix, *children);
    while (in_flight_ < kListingsInFlightMax && !unlisted_.empty()) ListNext();
    if (in_flight_ > 0) return;
    std::ranges::sort(nodes_, IsBeforeInTree);
    promise_.Set(std::move(nodes_));
  }

  void Add(const std::string& prefix, const std::vector<Entry>& children) {
    for (const Entry& child : children) {
      nodes_.emplace_back(child).name.insert(0, prefix);
      if (child.directory) unlisted_.push_back(nodes_.back().name);
    }
  }

  void ListNext() {
    const std::string directory = std::move(unlisted_.back());
    unlisted_.pop_back();
    ++in_flight_;
    Continue(link_, ListAt(link_, MemberName(top_, directory), {.stale = stale_}),
             [self = shared_from_this(), directory](const Listed& children) { self->OnListed(directory + "/", children); });
  }

  const std::shared_ptr<SessionLink> link_;
  const std::string top_;
  const bool stale_;
  const Pending<std::vector<Entry>>::Promise promise_;
  std::vector<Entry> nodes_;
  std::vector<std::string> unlisted_;  // directories among `nodes_`
  size_t in_flight_ = 1;               // at first, the listing of the top
};

}  // namespace

Pending<std::vector<Entry>> ListTree(Session& session, std::string_view path, const ReadOptions& options) {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  return std::make_shared<TreeListing>(link, path, options.stale)->Begin(ListAt(link, path, options));
}

}  // namespace bramah
