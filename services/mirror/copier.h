// Copier: makes the target equal to the source, and keeps it so.
//
// It watches a directory before it lists it, so no change is missed. Listings have checksums, so it reads only what differs. All
// its reads begin after the claim and after its previous Batch for that file, so no file goes back [L12]. It removes only
// what a listing of the source lacks. A node that it may not write is skipped and reported; any other error ends the attempt.
#ifndef BRAMAH_SERVICES_MIRROR_COPIER_H_
#define BRAMAH_SERVICES_MIRROR_COPIER_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bramah/internal/client/calls/detailed.h"
#include "services/mirror/claim.h"
#include "services/mirror/directory_queue.h"
#include "services/mirror/task.h"

namespace bramah::mirror {

class Copier final : public Task {
 public:
  // `claim` is claimed, and outlives the copier.
  Copier(Shared shared, Claim& claim) : Task(std::move(shared)), claim_(claim) {}

  void Begin();

  // The nodes whose writing or removal the target has confirmed.
  uint64_t changes() const { return changes_; }

 private:
  using Listing = std::vector<DetailedEntry>;
  using Next = std::function<void()>;

  using Job = DirectoryQueue::Job;

  // One of the source, by its name relative to the top.
  struct Directory {
    std::optional<Handle> watch;
    uint64_t left_out = 0;
    absl::Status denied;  // the first change that its latest job could not make
    // The source's listing that its latest job compared. The next job needs only the later changes.
    std::optional<uint64_t> compared_as_of;
    bool compares_all = false;  // The next job must compare all children nevertheless.
  };
  struct Change {
    enum Kind : uint8_t { kRemove, kRemoveTree, kMakeDirectory, kCopy };
    Kind kind;
    std::string name;
    uint64_t size = 0;                                   // kCopy: as listed
    bool creates = false;                                // the target lacks such a node
    absl::StatusOr<DetailedFile> file = DetailedFile();  // kCopy: as read
  };
  using Changes = std::deque<Change>;

  void Scan();
  // With all below it.
  void Forget(const std::string& directory);
  // Starts the jobs that have room, and reports when a scan has ended or nothing is left to do.
  void Continue();
  void Report(bool scanned);
  void Finish(const Job& job);
  // Queues a job that compares the whole directory.
  void PushWhole(const Job& job);

  // The steps of a job.
  void Watch(const Job& job);
  void List(const Job& job);
  void ListAll(const Job& job);
  // Reads the metadata of the changed children in the target, and compares only those.
  void ListCopiesOf(const Job& job, const DetailedListing& changes);
  // Leaves out copies of the target, by the status files in `wanted` from index `next` on.
  void FindCopies(const Job& job, const std::shared_ptr<Listing>& wanted, size_t next, const Next& found);
  void Compare(const Job& job, const Listing& wanted, const Listing& present, uint64_t as_of);
  // Carries out the changes, which are of different nodes, and then calls `next`.
  void Apply(const Job& job, const std::shared_ptr<Changes>& changes, const Next& next);
  // Takes one chunk after the other from the changes, up to the removal of a tree. Several of these calls share the changes.
  void ApplyChunks(const Job& job, const std::shared_ptr<Changes>& changes, const Next& next);
  // Takes as many changes from the front as fit into one Batch.
  static std::shared_ptr<Changes> TakeChunk(const std::shared_ptr<Changes>& changes);
  void RemoveTrees(const Job& job, const Changes& trees, const Changes& replacements, const Next& next);
  void Empty(const Job& job, const std::string& directory, const Next& next);
  void Read(const Job& job, const std::shared_ptr<Changes>& chunk, const Next& next);
  // Makes `call` once StartReads finds room for it, and passes its result to `done`.
  template <class Call, class Done>
  void QueueRead(const Job& job, const Call& call, const Done& done);
  void StartReads();
  // Instead of Read and Commit in a dry run.
  void Rehearse(const Job& job, const std::shared_ptr<Changes>& chunk, const Next& next);
  // Whether a denied change of a dry run prevents a change of `name`.
  bool IsBlocked(const std::string& name) const;
  void Commit(const Job& job, const Changes& changes, const Next& next);
  void OnRefused(const Job& job, const Changes& changes, const absl::Status& status, const Next& next);
  // A listing has failed. The directory may have been removed since its parent was compared.
  void Missed(const Job& job, const absl::Status& status);
  void NoteDenied(const Job& job, const absl::Status& status);
  bool dry() const { return settings().dry_run != nullptr; }

  Claim& claim_;
  std::map<std::string, Directory> directories_;
  DirectoryQueue queue_;
  std::deque<Next> reads_;  // that wait for room
  size_t reading_ = 0;
  bool scans_ = false;  // a scan has not been reported yet
  Tally tally_;
  uint64_t changes_ = 0;
  std::set<std::string> denied_names_;  // in a dry run
};

}  // namespace bramah::mirror

#endif  // BRAMAH_SERVICES_MIRROR_COPIER_H_
