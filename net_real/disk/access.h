// What to say when the system denies access to a replica's data directory.
#ifndef BRAMAH_NET_REAL_DISK_ACCESS_H_
#define BRAMAH_NET_REAL_DISK_ACCESS_H_

#include <optional>
#include <string>

#include "net_real/base/failure.h"

namespace bramah::net_real {

// Returns the failure for EACCES on `file` in `directory`. It names the owner of the file, or of the directory if `file` is empty
// or cannot be examined, and the command that grants this process access.
Failure AccessDenied(const std::string& directory, const std::string& file);

// Exit 73 if this process runs as root and another user owns `path`.
std::optional<Failure> RefuseRootIn(const std::string& path);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_DISK_ACCESS_H_
