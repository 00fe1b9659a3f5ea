// Paths of znodes: "/", or names that are each preceded by a slash.
#ifndef BRAMAH_CORE_ZK_STORE_PATH_H_
#define BRAMAH_CORE_ZK_STORE_PATH_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bramah::zk {

// ZooKeeper has no such limits. These leave room for registries that put a whole URL into a name.
inline constexpr size_t kZnodePathBytesMax = 16 << 10;
inline constexpr size_t kZnodeDepthMax = 255;

// Whether a znode may have this path: it is within the limits, and no name is empty, "." or "..", or has a control or private-use
// character of UTF-8.
bool IsZnodePath(std::string_view path);

// The weaker test with which ZooKeeper begins a creation or deletion: it has a slash and no NUL.
bool HasParent(std::string_view path);

// What precedes the last slash, or "/" if nothing does; and what follows it. REQUIRES: `path` has a slash.
std::string_view ParentOf(std::string_view path);
std::string_view NameOf(std::string_view path);

// The root and ZooKeeper's own znodes, which cannot be deleted.
bool IsPermanent(std::string_view path);

// `prefix` with the ten digits of a sequential znode.
std::string Numbered(std::string_view prefix, int32_t number);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_PATH_H_
