#include "ui/terminal/output_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "ui/terminal/text.h"

namespace bramah::inline ui {
namespace {

using net_real::Failure;

// As much goes to the disk at a time: were it all left to the end, a replica whose log is on the same disk would wait for it.
constexpr size_t kSyncedBytes = 1 << 20;
constexpr int kLinksMax = 40;  // as in the kernel

std::string PartOf(const std::string& path) { return path + ".part"; }

int OpenDescriptor(const std::string& path, int flags, mode_t mode = 0) {
  return open(path.c_str(), flags | O_CLOEXEC | O_NOCTTY, mode);  // NOLINT(*-vararg)
}

// 0 or an errno. Pipes, devices and some network file systems have no sync, which is no error.
int SyncIfPossible(int fd) { return fsync(fd) == 0 || errno == EINVAL || errno == ENOTSUP ? 0 : errno; }

// Makes a new name durable. 0 or an errno. A directory that may be written but not read cannot be synced.
int SyncDirectoryOf(const std::string& path) {
  const std::string parent = std::filesystem::path(path).parent_path().string();
  const int fd = OpenDescriptor(parent.empty() ? "." : parent, O_RDONLY | O_DIRECTORY);
  if (fd < 0) return errno == EACCES ? 0 : errno;
  const int error = SyncIfPossible(fd);
  close(fd);
  return error;
}

// Also under a name such as /dev/stdout. A terminal or /dev/null can simply be opened again.
bool IsStandardOutput(const struct stat& file) {
  struct stat output {};
  return !S_ISCHR(file.st_mode) && fstat(STDOUT_FILENO, &output) == 0 && file.st_dev == output.st_dev &&
         file.st_ino == output.st_ino;
}

// Sets `path` to the end of its chain of links, which need not exist.
std::optional<Failure> FollowOwnLinks(std::filesystem::path& path) {
  struct stat status {};
  for (int links = 0; links < kLinksMax && lstat(path.c_str(), &status) == 0; ++links) {
    const bool redirects = S_ISLNK(status.st_mode) || S_ISFIFO(status.st_mode);
    if (redirects && status.st_uid != geteuid() && status.st_uid != 0) {
      return Failure{net_real::kExitIo, "cannot_write", Escaped(path.string()) + " is a link or pipe owned by another user",
                     "name the file itself, or remove it"};
    }
    std::error_code no_link;
    const std::filesystem::path target = std::filesystem::read_symlink(path, no_link);
    if (no_link) break;
    path = path.parent_path() / target;
  }
  return std::nullopt;
}

const char* RemedyOfWriteError(int error) {
  switch (error) {
    case ENOSPC:
    case EDQUOT: return "free disk space, or choose another path";
    case ENOENT:
    case ENOTDIR: return "name a file in a directory that exists";
    case EACCES:
    case EPERM:
    case EROFS:
    case EISDIR: return "specify a writable file";
    default: return "check the path, or choose another";
  }
}

}  // namespace

std::string OutputFile::PartPath() const { return PartOf(replaced_); }

OutputFile::~OutputFile() {
  if (fd_ < 0) return;
  if (!replaced_.empty()) unlink(PartOf(replaced_).c_str());
  close(fd_);
}

Failure OutputFile::Unwritable(int error) const {
  return {net_real::kExitIo, "cannot_write",
          "cannot write " + (path_ == "-" ? "standard output" : Escaped(path_)) + ": " + std::generic_category().message(error),
          RemedyOfWriteError(error)};
}

// A shell creates the file of a redirection by its umask.
std::optional<Failure> OutputFile::TakeStandardOutput(mode_t mode) {
  if (std::fflush(stdout) != 0) return Unwritable(errno);
  struct stat status {};
  const bool is_file = mode != kModeByUmask && fstat(STDOUT_FILENO, &status) == 0 && S_ISREG(status.st_mode);
  if (is_file) static_cast<void>(fchmod(STDOUT_FILENO, status.st_mode & mode));
  fd_ = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);  // NOLINT(*-vararg)
  if (fd_ < 0 || dup2(STDERR_FILENO, STDOUT_FILENO) < 0) return Unwritable(errno);
  return std::nullopt;
}

std::optional<Failure> OutputFile::OpenInPlace(const std::string& path, bool append) {
  path_ = path;
  if (path == "-") return TakeStandardOutput(kModeByUmask);
  fd_ = OpenDescriptor(path, O_WRONLY | O_CREAT | (append ? O_APPEND : O_TRUNC), kModeByUmask);
  return fd_ < 0 ? std::optional(Unwritable(errno)) : std::nullopt;
}

std::optional<Failure> OutputFile::OpenToReplace(const std::string& path, mode_t mode) {
  path_ = path;
  if (path == "-") return TakeStandardOutput(mode);
  struct stat status {};
  const bool exists = stat(path.c_str(), &status) == 0;
  if (!exists && (errno != ENOENT || path.empty())) return Unwritable(errno);
  if (exists && IsStandardOutput(status)) return TakeStandardOutput(mode);
  std::filesystem::path real = path;
  if (auto failure = FollowOwnLinks(real)) return failure;
  // A link in /proc may lead to a file that has no name.
  if (exists && (!S_ISREG(status.st_mode) || access(real.c_str(), F_OK) != 0)) return OpenInPlace(path);
  replaced_ = real;
  return OpenPart(mode);
}

// Reuses what an interrupted command has left.
std::optional<Failure> OutputFile::OpenPart(mode_t mode) {
  const std::string part = PartOf(replaced_);
  int fd = OpenDescriptor(part, O_WRONLY | O_CREAT | O_EXCL, mode);
  const bool created = fd >= 0;
  if (!created && errno == EEXIST) fd = OpenDescriptor(part, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK, mode);
  if (fd < 0) return Unwritable(errno);
  if (flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    close(fd);
    return Failure{net_real::kExitConflict, "in_use", "another command is writing " + Escaped(part),
                   "wait for it, or name another file"};
  }
  fd_ = fd;
  // A new file is at most as open as `mode`, where the file system has modes at all.
  if (mode != kModeByUmask && fchmod(fd, mode) != 0 && !created) {
    return Failure{net_real::kExitIo, "cannot_write", "cannot set the mode of " + Escaped(part) + ", a leftover file",
                   "remove it and retry"};
  }
  return ftruncate(fd, 0) == 0 ? std::nullopt : std::optional(Unwritable(errno));
}

std::optional<Failure> OutputFile::Begin(uint64_t size) {
  if (replaced_.empty()) {
    if (!written_) return std::nullopt;
    return Failure{net_real::kExitIo, "cannot_write", "the output restarted, and " + Escaped(path_) + " cannot be rewound",
                   "discard the partial output and retry"};
  }
  if (ftruncate(fd_, 0) != 0 || lseek(fd_, 0, SEEK_SET) != 0) return Unwritable(errno);
  const bool full = fallocate(fd_, FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(size)) != 0 && errno == ENOSPC;
  return full ? std::optional(Unwritable(ENOSPC)) : std::nullopt;
}

std::optional<Failure> OutputFile::Write(std::string_view bytes) {
  written_ = true;
  unsynced_ += bytes.size();
  while (!bytes.empty()) {
    const ssize_t size = write(fd_, bytes.data(), bytes.size());
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return Unwritable(errno);
    bytes.remove_prefix(static_cast<size_t>(size));
  }
  if (replaced_.empty() || unsynced_ < kSyncedBytes) return std::nullopt;
  unsynced_ = 0;
  const int error = SyncIfPossible(fd_);
  return error == 0 ? std::nullopt : std::optional(Unwritable(error));
}

std::optional<Failure> OutputFile::Finish() {
  if (const int error = SyncIfPossible(fd_)) return Unwritable(error);
  if (!replaced_.empty() && rename(PartOf(replaced_).c_str(), replaced_.c_str()) != 0) return Unwritable(errno);
  close(std::exchange(fd_, -1));
  const int error = replaced_.empty() ? 0 : SyncDirectoryOf(replaced_);
  if (error == 0) return std::nullopt;
  return Failure{
      net_real::kExitIo, "cannot_write",
      Escaped(path_) + " is complete, but its directory could not be synced: " + std::generic_category().message(error),
      "check that disk; a crash may still undo the write"};
}

std::optional<Failure> WriteWholeFile(const std::string& path, std::string_view text, mode_t mode) {
  OutputFile file;
  if (auto failure = file.OpenToReplace(path, mode)) return failure;
  if (auto failure = file.Write(text)) return failure;
  return file.Finish();
}

}  // namespace bramah::inline ui
