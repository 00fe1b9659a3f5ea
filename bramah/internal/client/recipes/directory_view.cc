#include "bramah/internal/client/recipes/directory_view.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "bramah/internal/client/calls/node_facts.h"

namespace bramah {
namespace {

// A restored cell may count a generation again.
bool IsSameVersion(const Entry& one, const Entry& other) {
  return one.instance == other.instance && one.generation == other.generation && one.size == other.size;
}

}  // namespace

DirectoryChanges DirectoryView::Apply(const v1::Outcome& listing) {
  DirectoryChanges changes;
  const std::vector<Entry> listed = EntriesOf(listing);
  if (!listing.only_changes()) {
    for (const auto& [name, entry] : children_) {
      if (!std::ranges::binary_search(listed, name, {}, &Entry::name)) changes.removed.push_back(name);
    }
  }
  for (const Entry& entry : listed) {
    if (entry.instance == 0) {
      if (children_.contains(entry.name)) changes.removed.push_back(entry.name);
      continue;
    }
    const auto [known, is_new] = children_.try_emplace(entry.name, entry);
    if (!is_new && IsSameVersion(known->second, entry)) continue;
    known->second = entry;
    (is_new ? changes.added : changes.changed).push_back(entry);
  }
  for (const std::string& name : changes.removed) children_.erase(name);
  return changes;
}

std::vector<Entry> DirectoryView::Entries() const {
  std::vector<Entry> entries;
  entries.reserve(children_.size());
  for (const auto& [name, entry] : children_) entries.push_back(entry);
  return entries;
}

void PendingChanges::Add(const DirectoryChanges& changes) {
  for (const Entry& entry : changes.added) children_.try_emplace(entry.name, Child{.existed = false}).first->second.now = entry;
  for (const Entry& entry : changes.changed) children_.try_emplace(entry.name, Child{.existed = true}).first->second.now = entry;
  for (const std::string& name : changes.removed) {
    const auto child = children_.try_emplace(name, Child{.existed = true}).first;
    child->second.now.reset();
    if (!child->second.existed) children_.erase(child);
  }
}

DirectoryChanges PendingChanges::Take() {
  DirectoryChanges changes;
  for (auto& [name, child] : std::exchange(children_, {})) {
    if (child.now.has_value()) {
      (child.existed ? changes.changed : changes.added).push_back(*std::move(child.now));
    } else {
      changes.removed.push_back(name);
    }
  }
  return changes;
}

v1::Outcome WithChanges(const v1::Outcome& listing, const v1::Outcome& changes) {
  std::map<std::string_view, const v1::ChildStat*> latest;
  for (const v1::Outcome* answer : {&listing, &changes}) {
    for (const v1::ChildStat& child : answer->children()) latest[child.name()] = &child;
  }
  v1::Outcome whole = changes;
  whole.clear_only_changes();
  whole.clear_children();
  for (const auto& [name, child] : latest) {
    if (child->instance() != 0) *whole.add_children() = *child;
  }
  return whole;
}

}  // namespace bramah
