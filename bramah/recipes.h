// Common patterns built on bramah/client.h and bramah/handle.h. A recipe makes several calls, each of which may take as long as
// the session's timeout.
#ifndef BRAMAH_BRAMAH_RECIPES_H_
#define BRAMAH_BRAMAH_RECIPES_H_

#include <cstdint>
#include <string_view>

#include "bramah/client.h"
#include "bramah/handle.h"

namespace bramah {

// Acquires the lock on `path` and writes `address` to its file, where Session::FollowLeader finds it. The caller leads while the
// Lock is held, which ends with a notice; see Lock::held. Returns kDeadlineExceeded if the lock is not granted in time.
absl::StatusOr<Lock> Lead(Session& session, std::string_view path, std::string_view address, const LockOptions& options = {});
Pending<Lock> LeadAsync(Session& session, std::string_view path, std::string_view address, const LockOptions& options = {});

// Joins a group by creating the file `name` in `directory`, which is created if missing. The file exists until the session ends
// or Handle::Remove is called; watch the group with Session::FollowDirectory. Returns kAlreadyExists if another session has the
// name. Retrying after an unknown outcome is safe, and returns the file that the first attempt created.
absl::StatusOr<Handle> Join(Session& session, std::string_view directory, std::string_view name, std::string_view contents = {});
Pending<Handle> JoinAsync(Session& session, std::string_view directory, std::string_view name, std::string_view contents = {});

// Creates a directory and its missing parents. Returns OK if it exists, and kFailedPrecondition if a component is a file.
absl::Status MakeDirectories(Session& session, std::string_view path);
Pending<void> MakeDirectoriesAsync(Session& session, std::string_view path);

// Removes a directory and everything below it, and returns the number of nodes removed. The removal is not atomic: it lists the
// whole tree, and then removes the deepest nodes first, each as Session::Remove does. It removes nothing if the caller can see
// that another session holds a lock in the tree. An error names its node, and says how many were removed. Nodes created
// concurrently may remain; the directory then remains too, and the result is kFailedPrecondition. The cell's root is refused.
absl::StatusOr<uint64_t> RemoveTree(Session& session, std::string_view path, const RemoveOptions& options = {});
Pending<uint64_t> RemoveTreeAsync(Session& session, std::string_view path, const RemoveOptions& options = {});
// Does the same, and fences each removal as Batch::IfHeld does. It stops when the lock is lost, or its file is removed.
absl::StatusOr<uint64_t> RemoveTreeIfHeld(Session& session, std::string_view path, std::string_view sequencer,
                                          const RemoveOptions& options = {});
Pending<uint64_t> RemoveTreeIfHeldAsync(Session& session, std::string_view path, std::string_view sequencer,
                                        const RemoveOptions& options = {});

// A node below the top that has neither `everyone` nor the given name for a right is an error (kFailedPrecondition), unless
// `replace_shared` or `keep_restricted` says what becomes of it.
struct TreeAclOptions {
  bool replace_shared = false;  // Such a node gets the given name too. This is refused for the cell's root.
  // Leaves out the nodes below whose ACL the caller may not change. Otherwise such a node is an error (kPermissionDenied).
  bool skip_denied = false;
  std::optional<uint64_t> generation = {};  // Changes nothing and fails with kAborted unless the top has this ACL generation.
  uint64_t* new_generation = nullptr;       // If not null, receives the top's new one before the result is delivered.
  bool keep_restricted = false;             // Such a node keeps its name.
  uint64_t* skipped = nullptr;  // If not null, receives the number of nodes that `skip_denied` has left out, likewise.
};

// Gives ACL names to a node and to every node below it; an empty name stays as it is. If that restricts reads or writes, a node
// whose ACL everyone may change gets its directory's name for that right. Returns the number of nodes below that were changed.
// The cell checks the whole tree first, and then changes it in short steps, which need no right to read. After an error or a
// cancellation, the same call without `generation` finishes the work. The timeout applies to each step. Unlike `bramah acl`, it
// neither checks that the caller keeps its rights, nor that others cannot edit the lists in the directory `acl`.
absl::StatusOr<uint64_t> SetTreeAcl(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options = {});
Pending<uint64_t> SetTreeAclAsync(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options = {});

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_RECIPES_H_
