// What a follower of a directory keeps: the listing, and the changes that its program has not taken yet. Neither is thread-safe.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_DIRECTORY_VIEW_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_DIRECTORY_VIEW_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bramah/client.h"
#include "core/wire/wire.pb.h"

namespace bramah {

class DirectoryView {
 public:
  // Takes the answer to a READ_DIR, which has all children or only those that have changed. Returns how the view has changed.
  DirectoryChanges Apply(const v1::Outcome& listing);
  std::vector<Entry> Entries() const;

 private:
  std::map<std::string, Entry> children_;
};

// Joins consecutive changes of a directory. A child that comes and goes within them leaves nothing behind.
class PendingChanges {
 public:
  void Add(const DirectoryChanges& changes);
  // Returns their net effect, and forgets them.
  DirectoryChanges Take();

 private:
  struct Child {
    bool existed = false;  // before the first of the changes
    std::optional<Entry> now = std::nullopt;
  };

  std::map<std::string, Child> children_;
};

// Returns the answer with all children that results from `listing` and the later answer `changes`.
v1::Outcome WithChanges(const v1::Outcome& listing, const v1::Outcome& changes);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_DIRECTORY_VIEW_H_
