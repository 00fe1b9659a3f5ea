// Copier: makes the target equal to the source, one directory and one Batch at a time, and keeps it so.
//
// It watches a directory before it lists it, so no change is missed. Listings have checksums, so it reads only what differs. All
// its reads begin after the claim and after its previous Batch, so no file goes back [L12]. It removes only what a listing of the
// source lacks: any error ends the attempt.
#ifndef BRAMAH_CLI_MIRROR_COPIER_H_
#define BRAMAH_CLI_MIRROR_COPIER_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bramah/internal/client/calls/detailed.h"
#include "cli/mirror/claim.h"
#include "cli/mirror/task.h"

namespace bramah::mirror {

class Copier final : public Task {
 public:
  // `claim` is claimed, and outlives the copier.
  Copier(Shared shared, Claim& claim) : Task(std::move(shared)), claim_(claim) {}

  void Begin();

 private:
  using Listing = std::vector<DetailedEntry>;
  using Next = std::function<void()>;

  // One of the source, by its name relative to the top.
  struct Directory {
    std::optional<Handle> watch;
    bool dirty = false;  // it is in `dirty_`
    uint64_t left_out = 0;
  };
  struct Change {
    enum Kind : uint8_t { kRemove, kRemoveTree, kMakeDirectory, kCopy };
    Kind kind;
    std::string name;
    uint64_t size = 0;  // kCopy: as listed
  };
  using Changes = std::deque<Change>;

  void Rescan();
  void MarkDirty(const std::string& directory);
  // With all below it.
  void Forget(const std::string& directory);
  // Compares the next dirty directory, unless one is under way.
  void Continue();
  void Finish();
  void Watch(const std::string& directory);
  void List(const std::string& directory);
  // A listing has failed. The directory may have been removed since its parent was compared.
  void Missed(const std::string& directory, const absl::Status& status);
  void Compare(const std::string& directory, const Listing& wanted, const Listing& present);
  // Carries out the changes in their order, and then calls `next`. They are about children of `directory`.
  void Apply(const std::string& directory, const std::shared_ptr<Changes>& changes, const Next& next);
  void Empty(const std::string& directory, const Next& next);
  void Commit(const std::string& directory, const Changes& changes, const std::vector<absl::StatusOr<DetailedFile>>& files,
              const Next& next);

  Claim& claim_;
  std::map<std::string, Directory> directories_;
  std::deque<std::string> dirty_;
  bool busy_ = false;
  bool reports_ = true;  // that the copy is equal, even if nothing had to be changed
  Tally tally_;
};

}  // namespace bramah::mirror

#endif  // BRAMAH_CLI_MIRROR_COPIER_H_
