// Batch: several changes that are applied atomically, optionally under conditions [PML §5.6]:
//
//   absl::StatusOr<bramah::Batch::Result> moved = bramah::Batch()
//       .IfAbsent("/ls/local/done/42")
//       .Remove("/ls/local/todo/42")
//       .Create("/ls/local/done/42", "by ann")
//       .Commit(*session);
//
// A batch has at most 64 conditions and 64 changes, and may change each file once. All conditions are evaluated before any
// change. Nothing is sent, and no error is reported, before Commit.
#ifndef BRAMAH_BRAMAH_BATCH_H_
#define BRAMAH_BRAMAH_BATCH_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "bramah/client.h"
#include "bramah/handle.h"

namespace bramah {

class Batch {
 public:
  struct Result {
    bool as_wished = true;              // False if the changes after Otherwise were applied.
    std::vector<uint64_t> generations;  // For each change in order, the generation that it wrote, or 0.
    std::vector<int64_t> values;        // For each change in order, the sum if it is an Add, or 0.
    std::vector<uint64_t> instances;    // For each change in order, the Stat::instance that it created or changed.
    std::vector<bool> created = {};     // For each change in order, whether it created its node.
  };

  Batch();
  Batch(const Batch& other);
  Batch& operator=(const Batch& other);
  ~Batch();

  // Fences the batch: it is applied only while the lock is held, so a former holder cannot overwrite its successor's data [Chubby
  // §2.4]. Otherwise Commit returns kFailedPrecondition and changes nothing; the changes after Otherwise are not applied either.
  // The lock may belong to another session. Wait for the result before you release it.
  Batch& IfHeld(const Lock& lock);
  // Does the same with a Lock::Sequencer, which may come from another process. An empty or malformed one fails with
  // kInvalidArgument. The principal must be allowed to read the root or the lock's file; with Otherwise, in both forms, the root.
  Batch& IfHeld(std::string_view sequencer);
  // Requires that `path` does not exist.
  Batch& IfAbsent(std::string_view path);
  // Requires that the handle's node still exists.
  Batch& IfThere(const Handle& handle);
  // Requires that the handle's node still exists and has this generation.
  Batch& IfUnchanged(const Handle& handle, uint64_t generation);
  // Requires that the handle's node still exists and has exactly these contents.
  Batch& IfContains(const Handle& handle, std::string_view contents);
  // Require the same of the node that Commit finds at `path`. If there is none, Commit changes nothing and returns kNotFound.
  Batch& IfUnchanged(std::string_view path, uint64_t generation);
  Batch& IfContains(std::string_view path, std::string_view contents);

  // Creates a file, which must not exist.
  Batch& Create(std::string_view path, std::string_view contents = {});
  // Creates a directory, which must not exist.
  Batch& CreateDirectory(std::string_view path);
  // Replaces a file's contents. WriteOptions::parents is not supported, and WriteOptions::sequencer fences the whole batch.
  Batch& Write(std::string_view path, std::string_view contents, const WriteOptions& options = {});
  // Adds `delta` to the decimal integer in a file. The batch fails if the sum is outside `bounds`.
  Batch& Add(std::string_view path, int64_t delta, const Bounds& bounds = {});
  // Removes a file or an empty directory, as Session::Remove does. A hold that IfHeld names does not prevent that.
  Batch& Remove(std::string_view path, const RemoveOptions& options = {});
  // Write, add to or remove the handle's node. They never create a node, or affect a newer node with the same path.
  // Like Handle::Remove, the last one removes the node whoever holds its lock.
  Batch& Write(const Handle& handle, std::string_view contents, const WriteOptions& options = {});
  Batch& Add(const Handle& handle, int64_t delta, const Bounds& bounds = {});
  Batch& Remove(const Handle& handle);
  // Starts the changes that are applied instead if a condition is false. Without them, Commit then changes nothing and returns
  // kAborted.
  Batch& Otherwise();

  // Sets the name that errors use for the preceding condition or change, instead of its path. IfHeld always names its lock.
  Batch& Named(std::string_view name);

  // Applies the batch. Returns kInvalidArgument for a malformed path or a path in another cell, and kFailedPrecondition for a
  // handle of another session. Other errors name the condition or change that failed.
  absl::StatusOr<Result> Commit(Session& session) const;
  Pending<Result> CommitAsync(Session& session) const;

 private:
  friend struct Internal;
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_BATCH_H_
