#include "cli/server/data_directory.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "core/api/files.h"
#include "core/storage/format.h"
#include "net_real/base/input.h"
#include "net_real/disk/directory.h"

namespace bramah::cli {
namespace {

net_real::Failure CannotRename(const std::string& path, const std::string& why) {
  return {net_real::kExitDirectory, "bad_directory", "--rejoin cannot rename data directory " + path + ": " + why,
          "pass a --dir below the mount point, in a directory that this user may write"};
}

// Returns as many as can be read.
std::vector<std::filesystem::path> EntriesOf(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator next(directory, error), end; !error && next != end; next.increment(error)) {
    entries.push_back(next->path());
  }
  return entries;
}

bool IsReplicaFile(const std::filesystem::path& file) { return ParseFileName(file.filename().string()).has_value(); }

// Returns "" if it cannot be read. The replica reports that itself.
std::string ReadSmallFile(const std::string& directory, FileId id) {
  constexpr size_t kBytesMax = 4 << 10;
  const std::string file = directory + "/" + FileName(id);
  std::error_code unreadable;
  std::string bytes;
  return std::filesystem::is_regular_file(file, unreadable) && !net_real::ReadInputFile(file, kBytesMax, &bytes) ? bytes : "";
}

}  // namespace

std::optional<uint32_t> IdInDirectory(const std::string& path) {
  const std::optional<Identity> identity = storage::ParseIdentity(ReadSmallFile(path, {FileKind::kIdentity, 0}));
  return identity.has_value() ? std::optional(identity->member.value()) : std::nullopt;
}

// A restored replica has a snapshot before its first term.
bool HasNeverServed(const std::string& path) {
  return std::ranges::all_of(EntriesOf(path), [&path](const std::filesystem::path& file) {
    const std::optional<FileId> id = ParseFileName(file.filename().string());
    if (!id.has_value() || id->kind != FileKind::kVote) return !id.has_value() || id->kind != FileKind::kSnapshot;
    const std::optional<storage::VoteRecord> vote = storage::ParseVoteSlot(ReadSmallFile(path, *id));
    return vote.has_value() && !vote->hard.term;
  });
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
  if (!has_log) RemoveReplicaFiles(former);
  return std::nullopt;
}

std::vector<std::string> FormerDirectories(const std::string& path) {
  const std::string prefix = path + ".former-";
  std::map<std::pair<uint32_t, uint32_t>, std::string> found;  // by id and further number
  for (const std::filesystem::path& entry : EntriesOf(std::filesystem::path(path).parent_path())) {
    std::error_code error;
    if (!entry.string().starts_with(prefix) || std::filesystem::is_symlink(entry, error)) continue;
    const std::pair<std::string, std::string> numbers =
        absl::StrSplit(entry.string().substr(prefix.size()), absl::MaxSplits('.', 1));
    std::pair<uint32_t, uint32_t> age;
    const bool is_ours =
        absl::SimpleAtoi(numbers.first, &age.first) && (numbers.second.empty() || absl::SimpleAtoi(numbers.second, &age.second));
    if (is_ours && std::ranges::any_of(EntriesOf(entry), IsReplicaFile)) found.emplace(age, entry.string());
  }
  std::vector<std::string> directories;
  directories.reserve(found.size());
  for (const auto& [age, directory] : found) directories.push_back(directory);
  return directories;
}

void RemoveReplicaFiles(const std::string& path) {
  std::error_code ignored;
  for (const std::filesystem::path& file : EntriesOf(path)) {
    if (IsReplicaFile(file)) std::filesystem::remove(file, ignored);
  }
  std::filesystem::remove(std::filesystem::path(path) / net_real::kRequiresTls, ignored);
  std::filesystem::remove(path, ignored);
}

}  // namespace bramah::cli
