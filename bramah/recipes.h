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
// whole tree, and then removes the deepest nodes first. An error names its node, and says how many were removed. Nodes created
// concurrently may remain; the directory then remains too, and the result is kFailedPrecondition. The cell's root is refused.
absl::StatusOr<uint64_t> RemoveTree(Session& session, std::string_view path);
Pending<uint64_t> RemoveTreeAsync(Session& session, std::string_view path);
// Does the same, and fences each removal as Batch::IfHeld does. It stops when the lock is lost, or its file is removed.
absl::StatusOr<uint64_t> RemoveTreeIfHeld(Session& session, std::string_view path, std::string_view sequencer);
Pending<uint64_t> RemoveTreeIfHeldAsync(Session& session, std::string_view path, std::string_view sequencer);

struct TreeAclOptions {
  // Whether the nodes below that share a replaced name with the top get the new name too. If not, such a node is an error.
  bool replace_shared = false;
  // Whether to leave out the nodes that the caller may not read or change. If not, such a node is an error.
  bool skip_denied = false;
  std::optional<uint64_t> generation = {};  // Changes nothing and fails with kAborted unless the top has this ACL generation.
  uint64_t* new_generation = nullptr;       // If not null, receives the top's new one before the result is delivered.
};

// Sets the ACL names of a node, as Handle::SetAcl does, and leaves no node below it open. If the node had `everyone` for a right,
// or has the new name already, every node below that has `everyone` for that right gets the new name too. Returns the number of
// nodes below that were changed. The whole tree is checked before the first change: kFailedPrecondition for a shared name, and
// kPermissionDenied for a node out of reach. After any other error, call it again.
absl::StatusOr<uint64_t> SetTreeAcl(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options = {});
Pending<uint64_t> SetTreeAclAsync(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options = {});

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_RECIPES_H_
