#include "net_real/disk/directory.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <utility>

#include "net_real/base/permissions.h"
#include "net_real/disk/access.h"

namespace bramah::net_real {
namespace {

Failure CannotUse(const std::string& path, int error) {
  if (error == EACCES) return AccessDenied(path, "");
  return {kExitDirectory, "bad_directory", "cannot use data directory " + path + ": " + std::strerror(error),
          "pass a --dir whose parent exists and that this user may write"};
}

Failure CannotList(const std::string& path, const std::string& what, int error) {
  if (error == EACCES) return AccessDenied(path, "");
  const bool lack = error == EMFILE || error == ENFILE || error == ENOMEM;
  return {kExitDirectory, "unreadable_directory",
          "cannot determine which files " + path + " holds: " + what + ": " + std::strerror(error) + ", and nothing was changed",
          lack ? "free memory or file descriptors (see ulimit -n) and try again"
               : "check the disk and the file's type, then try again"};
}

// `remedy` is for who wants it.
Failure IsInUse(const std::string& path, std::string remedy) {
  return {kExitDirectory, "directory_in_use", "another process uses data directory " + path, std::move(remedy)};
}

// A new directory's name must be durable before anything in it is: otherwise a power cut loses the replica as a whole. 0 or an
// errno. A parent that may be written and not read cannot be synced by itself.
int SyncName(const std::string& path, int directory) {
  std::string parent = path;
  while (parent.size() > 1 && parent.back() == '/') parent.pop_back();
  const size_t slash = parent.rfind('/');
  parent = slash == std::string::npos ? "." : parent.substr(0, std::max<size_t>(slash, 1));
  const int fd = open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return syncfs(directory) == 0 ? 0 : errno;
  const int error = fsync(fd) == 0 ? 0 : errno;
  close(fd);
  return error;
}

// Whether so many bytes can be allocated and used. The allocator may promise more than the machine has.
bool FitsInMemory(uint64_t bytes) {
  constexpr uint64_t kAlwaysFits = 64 << 20;
  if (bytes <= kAlwaysFits) return true;
  if (bytes / static_cast<uint64_t>(sysconf(_SC_PAGESIZE)) > static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES))) return false;
  void* const trial = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return trial != MAP_FAILED && munmap(trial, bytes) == 0;
}

// All files of `directory` that a replica may own. An error is not the end of the list, and a name that is listed and leads
// nowhere (a link into a file system that is not mounted) is no absence.
std::optional<Failure> ListFiles(const std::string& path, int directory, std::vector<FileInfo>* files) {
  const int copy = openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);  // a DIR owns its descriptor and its position
  if (copy < 0) return CannotList(path, "opening it", errno);
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(fdopendir(copy), closedir);
  if (listing == nullptr) {
    const int error = errno;
    close(copy);
    return CannotList(path, "opening it", error);
  }
  for (;;) {
    errno = 0;
    const dirent* entry = readdir(listing.get());
    if (entry == nullptr && errno != 0) return CannotList(path, "reading it", errno);
    if (entry == nullptr) break;
    const std::optional<FileId> id = ParseFileName(entry->d_name);
    if (!id.has_value()) continue;
    struct stat info;
    if (fstatat(directory, entry->d_name, &info, 0) != 0) return CannotList(path, entry->d_name, errno);
    const auto size = static_cast<uint64_t>(info.st_size);
    const bool read_whole = id->kind != FileKind::kIdentityTmp && id->kind != FileKind::kSnapshotTmp;
    if (read_whole && !FitsInMemory(size)) {
      return Failure{kExitBadData, "too_large",
                     path + "/" + entry->d_name + " has " + std::to_string(size) + " bytes and does not fit into memory",
                     "check that the replica wrote this file; if it did, give this process more memory"};
    }
    files->push_back({*id, size});
  }
  std::sort(files->begin(), files->end(), [](const FileInfo& a, const FileInfo& b) { return a.id < b.id; });
  return std::nullopt;
}

// It has a folder "version-2", or is one.
bool IsOfZooKeeper(int directory) {
  struct stat own {};
  struct stat named {};
  if (faccessat(directory, "version-2/", F_OK, 0) == 0) return true;
  return fstat(directory, &own) == 0 && fstatat(directory, "../version-2", &named, 0) == 0 && own.st_ino == named.st_ino;
}

}  // namespace

Directory::~Directory() {
  if (fd_ >= 0) close(fd_);
}

int Directory::Lock(const std::string& path) {
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return errno;
  fd_ = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  return fd_ >= 0 && flock(fd_, LOCK_EX | LOCK_NB) == 0 ? 0 : errno;
}

int Directory::OpenForService(const std::string& path) {
  const int error = Lock(path);
  return error != 0 ? error : SyncName(path, fd_);
}

std::optional<Failure> Directory::Open(const std::string& path) {
  if (std::error_code error; !std::filesystem::exists(path, error)) {
    const std::filesystem::path above = std::filesystem::weakly_canonical(std::filesystem::path(path) / "..", error);
    if (std::optional<Failure> failure = RefuseRootIn(above)) return failure;
  }
  Directory opened;
  if (const int error = opened.Lock(path)) {
    return error == EWOULDBLOCK ? IsInUse(path, "stop that process, or pass this replica's own --dir") : CannotUse(path, error);
  }
  if (std::optional<Failure> failure = ListFiles(path, opened.fd_, &opened.files_)) return failure;
  if (opened.files_.empty() && IsOfZooKeeper(opened.fd_)) {
    return Failure{kExitDirectory, "bad_directory", path + " is a ZooKeeper data directory",
                   "convert it with 'bramah snapshot import', and pass another --dir"};
  }
  struct stat vote {};
  if (fstatat(opened.fd_, FileName({FileKind::kVote, 0}).c_str(), &vote, 0) == 0 && vote.st_nlink > 1) {
    return Failure{kExitDirectory, "bad_directory",
                   "the files of " + path + " have hard links, whose data a replica would change",
                   "delete the other links, or copy the directory with 'cp -a'"};
  }
  // A directory of another user that already holds root's replica, such as a container's volume, stays usable.
  const std::string owned = opened.files_.empty() ? path : path + "/" + FileName(opened.files_.front().id);
  if (std::optional<Failure> failure = RefuseRootIn(owned)) return failure;
  // Whoever made an empty directory may have ended before it was durable.
  if (opened.files_.empty()) {
    if (const int error = SyncName(path, opened.fd_)) return CannotUse(path, error);
  }
  *this = std::move(opened);
  return std::nullopt;
}

std::optional<Failure> Directory::OpenToRead(const std::string& path) {
  Directory opened;
  opened.fd_ = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (opened.fd_ < 0 && errno == EACCES) return AccessDenied(path, "");
  if (opened.fd_ < 0) {
    return Failure{kExitDirectory, "bad_directory", "cannot read data directory " + path + ": " + std::strerror(errno),
                   "pass a replica's --dir, as a user who may read it"};
  }
  if (std::optional<Failure> failure = opened.FindUser(path)) return failure;
  if (std::optional<Failure> failure = ListFiles(path, opened.fd_, &opened.files_)) return failure;
  *this = std::move(opened);
  return std::nullopt;
}

bool Directory::HasNote(const char* name) const { return faccessat(fd_, name, F_OK, 0) == 0; }

void Directory::SetNote(const char* name, bool present) const {
  if (HasNote(name) == present) return;
  const bool changed = present ? mknodat(fd_, name, S_IFREG | 0600, 0) == 0 : unlinkat(fd_, name, 0) == 0;
  if (changed) fsync(fd_);
}

bool Directory::IsOpenToOthers() const {
  struct stat info;
  return fstat(fd_, &info) == 0 && OthersHaveAccess(info, info);
}

// The lock is given back at once: who only looks keeps no replica from starting. Where there are no locks, nobody has one.
std::optional<Failure> Directory::FindUser(const std::string& path) const {
  if (flock(fd_, LOCK_SH | LOCK_NB) == 0) {
    flock(fd_, LOCK_UN);
  } else if (errno == EWOULDBLOCK) {
    return IsInUse(path, "stop that replica first, because its files change while it runs");
  }
  return std::nullopt;
}

uint64_t Directory::VolumeBytes() const {
  struct statvfs volume {};
  if (fstatvfs(fd_, &volume) != 0 || volume.f_bfree > volume.f_blocks) return 0;
  return uint64_t{volume.f_blocks - volume.f_bfree + volume.f_bavail} * volume.f_frsize;
}

}  // namespace bramah::net_real
