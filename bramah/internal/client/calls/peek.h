// What the blocking reads try first, on the caller's thread [D-105]. Simulated programs and the C interface cannot block,
// so they call these directly.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_PEEK_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_PEEK_H_

#include <optional>
#include <string_view>
#include <vector>

#include "bramah/client.h"
#include "bramah/handle.h"

namespace bramah {

// The result of Read, if the cache can give it without the library's thread.
std::optional<absl::StatusOr<File>> PeekFile(const Session& session, std::string_view path);
std::optional<absl::StatusOr<File>> PeekFile(const Handle& handle);
// The results of GetStat and List, if the cache can give them without the library's thread.
std::optional<absl::StatusOr<Stat>> PeekStat(const Session& session, std::string_view path);
std::optional<absl::StatusOr<std::vector<Entry>>> PeekList(const Session& session, std::string_view path);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_PEEK_H_
