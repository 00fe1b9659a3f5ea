// A replica's data directory: created if missing, held by one process at a time, listed for the core. Or only looked at.
#ifndef BRAMAH_NET_REAL_DISK_DIRECTORY_H_
#define BRAMAH_NET_REAL_DISK_DIRECTORY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/files.h"
#include "net_real/base/failure.h"

namespace bramah::net_real {

// An empty file in a data directory: its replica has run in the TLS mode `require`, and does not start without TLS.
inline constexpr char kRequiresTls[] = "requires-tls";

class Directory {
 public:
  Directory() = default;
  Directory(Directory&& other) noexcept : fd_(std::exchange(other.fd_, -1)), files_(std::move(other.files_)) {}
  Directory& operator=(Directory&& other) noexcept {
    std::swap(fd_, other.fd_);
    std::swap(files_, other.files_);
    return *this;
  }
  ~Directory();

  // Opens `path`, creating it (not its parents) if missing, takes the lock that lasts until this object or its process is gone,
  // and lists the files: two processes on one log would both believe their own promises. Exit 73 if the lock is taken, it is no
  // directory, or the list is not certain to be whole: a replica that sees no files begins anew, without its promises.
  std::optional<Failure> Open(const std::string& path);

  // Creates and locks `path` likewise, for a process of a user's service, and lists nothing. Returns 0 or an errno, which is
  // EWOULDBLOCK if the lock is taken.
  int OpenForService(const std::string& path);

  // Opens and lists `path` for somebody who changes nothing there. Exit 73 if there is no such directory, a process uses it, or
  // the list is not certain to be whole. A replica may start afterwards: see FindUser.
  std::optional<Failure> OpenToRead(const std::string& path);
  // The failure if a process uses the directory now. REQUIRES: OpenToRead.
  std::optional<Failure> FindUser(const std::string& path) const;

  // The files a replica may own, in order of id, as Open found them. Others are ignored, so an operator may leave notes.
  const std::vector<FileInfo>& List() const { return files_; }

  // An empty file of that name, which the core does not know. SetNote does nothing if the disk refuses.
  bool HasNote(const char* name) const;
  void SetNote(const char* name, bool present) const;

  // Whether other users of this machine may do anything there; see OthersHaveAccess.
  bool IsOpenToOthers() const;

  // The size of its file system, without what is reserved for the superuser; 0 if that is unknown.
  uint64_t VolumeBytes() const;

  int fd() const { return fd_; }

 private:
  int Lock(const std::string& path);

  int fd_ = -1;
  std::vector<FileInfo> files_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_DISK_DIRECTORY_H_
