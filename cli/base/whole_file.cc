#include "cli/base/whole_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "bramah/internal/command_line/text.h"

namespace bramah::cli {
namespace {

using net_real::Failure;

std::string PartOf(const std::string& path) { return path + ".part"; }

// As much goes to the disk at a time: were it all left to the end, a replica whose log is on the same disk would wait for it.
constexpr size_t kSyncedBytes = 1 << 20;

// The new name is durable when this returns 0.
int SyncDirectoryOf(const std::string& path) {
  const std::string parent = std::filesystem::path(path).parent_path().string();
  const int fd = open(parent.empty() ? "." : parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return errno;
  const int error = fsync(fd) == 0 ? 0 : errno;
  close(fd);
  return error;
}

}  // namespace

WholeFile::~WholeFile() {
  if (fd_ < 0) return;
  unlink(PartOf(path_).c_str());
  close(fd_);
}

Failure WholeFile::Unwritable(int error) const {
  return {net_real::kExitIo, "cannot_write", "cannot write " + Escaped(path_) + ": " + std::strerror(error),
          error == ENOSPC ? "make room there, or name another place" : "name a file that you may write"};
}

std::optional<Failure> WholeFile::Open(const std::string& path, mode_t mode) {
  path_ = path;
  if (std::filesystem::is_directory(path)) return Unwritable(EISDIR);
  const int fd = open(PartOf(path).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
  if (fd < 0) return Unwritable(errno);
  if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
    close(fd);
    return Failure{net_real::kExitConflict, "in_use", "another command is writing " + Escaped(PartOf(path)),
                   "wait for it, or name another file"};
  }
  fd_ = fd;
  if (fchmod(fd, mode) != 0) return Unwritable(errno);
  return std::nullopt;
}

std::optional<Failure> WholeFile::Begin(uint64_t size) {
  if (ftruncate(fd_, 0) != 0) return Unwritable(errno);
  const bool full = fallocate(fd_, FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(size)) != 0 && errno == ENOSPC;
  return full ? std::optional(Unwritable(ENOSPC)) : std::nullopt;
}

std::optional<Failure> WholeFile::Write(uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = pwrite(fd_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return Unwritable(errno);
    offset += static_cast<uint64_t>(written);
    bytes.remove_prefix(static_cast<size_t>(written));
    unsynced_ += static_cast<size_t>(written);
  }
  if (unsynced_ < kSyncedBytes) return std::nullopt;
  unsynced_ = 0;
  if (fdatasync(fd_) != 0) return Unwritable(errno);
  return std::nullopt;
}

std::optional<Failure> WholeFile::Finish() {
  if (fsync(fd_) != 0 || rename(PartOf(path_).c_str(), path_.c_str()) != 0) return Unwritable(errno);
  close(std::exchange(fd_, -1));
  if (const int error = SyncDirectoryOf(path_)) return Unwritable(error);
  return std::nullopt;
}

std::optional<Failure> WriteWholeFile(const std::string& path, std::string_view text, mode_t mode) {
  WholeFile file;
  if (auto failure = file.Open(path, mode)) return failure;
  // Behind the end of a shorter one would stand what an interrupted command has left.
  if (auto failure = file.Begin(text.size())) return failure;
  if (auto failure = file.Write(0, text)) return failure;
  return file.Finish();
}

}  // namespace bramah::cli
