// RecentChanges: which children of which directories were created, written or removed last [D-130].
//
// It is soft state. No snapshot or digest has it, and no entry depends on it, so replicas may differ in how far back it reaches.
#ifndef BRAMAH_CORE_LOCK_RECENT_CHANGES_H_
#define BRAMAH_CORE_LOCK_RECENT_CHANGES_H_

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"

namespace bramah::lock {

class RecentChanges {
 public:
  static constexpr size_t kChangesMax = 8'192;  // of all directories together

  // `before` is when the children of the directory had changed last. Consecutive changes of one child count as one.
  void Add(Position directory, Position before, std::string_view name) {
    if (!changes_.empty() && changes_.back().directory == directory && changes_.back().name == name) return;
    if (changes_.size() == kChangesMax) changes_.pop_front();
    changes_.push_back({directory, before, std::string(name)});
  }

  // Returns the children that have changed after `since`, sorted and each once; nothing unless the latest `most` changes reach
  // back so far. The names are valid until the next Add. REQUIRES: a child has changed after `since`.
  std::optional<std::vector<std::string_view>> NamesSince(Position directory, Position since, size_t most) const {
    std::vector<std::string_view> names;
    for (const Change& change : changes_ | std::views::reverse | std::views::take(most)) {
      if (change.directory != directory) continue;
      names.push_back(change.name);
      if (change.before > since) continue;
      std::ranges::sort(names);
      names.erase(std::unique(names.begin(), names.end()), names.end());
      return names;
    }
    return std::nullopt;
  }

 private:
  struct Change {
    Position directory;
    Position before;
    std::string name;
  };

  std::deque<Change> changes_;  // the latest is the last
};

}  // namespace bramah::lock

#endif  // BRAMAH_CORE_LOCK_RECENT_CHANGES_H_
