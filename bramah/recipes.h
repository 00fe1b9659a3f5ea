// What many programs would otherwise write themselves, out of bramah/client.h and bramah/handle.h. Each step may take as long as the
// session's timeout.
#ifndef BRAMAH_BRAMAH_RECIPES_H_
#define BRAMAH_BRAMAH_RECIPES_H_

#include <cstdint>
#include <string_view>

#include "bramah/client.h"
#include "bramah/handle.h"

namespace bramah {

// Waits to become the leader, and writes into the file of the lock where the leader is to be found. Others Session::FollowLeader
// that file.
absl::StatusOr<Lock> Lead(Session& session, std::string_view path, std::string_view address, const LockOptions& options = {});
Pending<Lock> LeadAsync(Session& session, std::string_view path, std::string_view address, const LockOptions& options = {});

// Is a member of a group until the session ends or the handle is told to Remove: so long there is a file of that name in the directory,
// which is made if missing. Others Session::FollowDirectory it. kAlreadyExists if another session has that name; who repeats a call whose
// outcome is unknown gets what that made.
absl::StatusOr<Handle> Join(Session& session, std::string_view directory, std::string_view name, std::string_view contents = {});
Pending<Handle> JoinAsync(Session& session, std::string_view directory, std::string_view name, std::string_view contents = {});

// Makes the directory and all that are missing above it. OK if it is there already; kFailedPrecondition if a file is in the way.
absl::Status MakeDirectories(Session& session, std::string_view path);
Pending<void> MakeDirectoriesAsync(Session& session, std::string_view path);

// Removes a directory with everything below it, one by one; returns how many there were. What others make there meanwhile may stay, and
// then so does the directory: kFailedPrecondition.
absl::StatusOr<uint64_t> RemoveTree(Session& session, std::string_view path);
Pending<uint64_t> RemoveTreeAsync(Session& session, std::string_view path);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_RECIPES_H_
