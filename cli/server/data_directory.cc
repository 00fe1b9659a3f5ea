#include "cli/server/data_directory.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <system_error>

#include "core/api/files.h"
#include "core/storage/format.h"
#include "net_real/base/input.h"

namespace bramah::cli {
namespace {

net_real::Failure CannotRename(const std::string& path, const std::string& why) {
  return {net_real::kExitDirectory, "bad_directory", "--rejoin cannot rename data directory " + path + ": " + why,
          "pass a --dir below the mount point, in a directory that this user may write"};
}

}  // namespace

std::optional<uint32_t> IdInDirectory(const std::string& path) {
  constexpr size_t kIdentityBytesMax = 4 << 10;
  const std::string file = path + "/" + FileName({FileKind::kIdentity, 0});
  std::error_code unreadable;  // The replica reports that itself.
  std::string bytes;
  if (!std::filesystem::is_regular_file(file, unreadable) || net_real::ReadInputFile(file, kIdentityBytesMax, &bytes))
    return std::nullopt;
  const std::optional<Identity> identity = storage::ParseIdentity(bytes);
  return identity.has_value() ? std::optional(identity->member.value()) : std::nullopt;
}

std::optional<net_real::Failure> CheckRenamable(const std::string& path) {
  struct statx info = {};
  const bool exists = statx(AT_FDCWD, path.c_str(), 0, 0, &info) == 0;
  if (exists && (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0) return CannotRename(path, "it is a mount point");
  if (exists && access(std::filesystem::path(path).parent_path().c_str(), W_OK) != 0)
    return CannotRename(path, "its parent is read-only");
  return std::nullopt;
}

// The rename need not be synced here, because the replica syncs the parent when it creates the next directory.
std::optional<net_real::Failure> SetAside(const std::string& path, uint32_t id, bool has_log) {
  const std::string base = path + ".former-" + std::to_string(id);
  std::string former = base;
  std::error_code error;
  for (int number = 2; std::filesystem::exists(former, error); ++number) former = base + "." + std::to_string(number);
  std::filesystem::rename(path, former, error);
  if (error) return CannotRename(path, error.message());
  if (has_log) return std::nullopt;
  // An operator's own files stay. Whatever cannot be removed costs only space.
  for (const auto& file : std::filesystem::directory_iterator(former, error)) {
    if (ParseFileName(file.path().filename().string()).has_value()) std::filesystem::remove(file.path(), error);
  }
  std::filesystem::remove(former, error);
  return std::nullopt;
}

}  // namespace bramah::cli
