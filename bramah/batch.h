// Batch: several changes of which all are made or none, perhaps only if something is so [PML §5.6]:
//
//   absl::StatusOr<bramah::Batch::Result> moved = bramah::Batch()
//       .IfAbsent("/ls/local/done/42")
//       .Remove("/ls/local/todo/42")
//       .Create("/ls/local/done/42", "by ann")
//       .Commit(*session);
//
// At most 64 conditions and 64 changes. No file is changed twice.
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
    bool as_wished = true;              // false: what stands behind Otherwise was done
    std::vector<uint64_t> generations;  // of what each change wrote, in order; 0 of others
    std::vector<int64_t> values;        // the number that each Add left, in order; 0 of others
    std::vector<uint64_t> instances;    // of what each change made or changed, in order; see Stat
  };

  Batch();
  Batch(const Batch& other);
  Batch& operator=(const Batch& other);
  ~Batch();

  // Conditions, all judged before anything is changed. Of a handle: there still is what it stands for, and it is as named.
  Batch& IfAbsent(std::string_view path);
  Batch& IfThere(const Handle& handle);
  Batch& IfUnchanged(const Handle& handle, uint64_t generation);
  Batch& IfContains(const Handle& handle, std::string_view contents);

  // Changes.
  Batch& Create(std::string_view path, std::string_view contents = {});
  Batch& CreateDirectory(std::string_view path);
  Batch& Write(std::string_view path, std::string_view contents, const WriteOptions& options = {});
  Batch& Add(std::string_view path, int64_t delta, const Bounds& bounds = {});
  Batch& Remove(std::string_view path);
  // The same of what is open: nothing is made, and nothing else is meant that has the name by then.
  Batch& Write(const Handle& handle, std::string_view contents, const WriteOptions& options = {});
  Batch& Add(const Handle& handle, int64_t delta, const Bounds& bounds = {});
  Batch& Remove(const Handle& handle);
  // What follows is done instead if a condition is false. Without this nothing is done then, and the result is kAborted.
  Batch& Otherwise();

  // What a refusal calls the last condition or change, instead of its path.
  Batch& Named(std::string_view name);

  // kInvalidArgument for a bad path or one of another cell, kFailedPrecondition for a handle of another session. Other refusals
  // name the condition or change that they are about.
  absl::StatusOr<Result> Commit(Session& session) const;
  Pending<Result> CommitAsync(Session& session) const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_BATCH_H_
