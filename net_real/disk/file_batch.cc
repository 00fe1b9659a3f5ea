#include "net_real/disk/file_batch.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "net_real/base/clock.h"

namespace bramah::net_real {
namespace {

constexpr size_t kZeroChunk = 1 << 20;
constexpr off_t kGivenBack = 16 << 20;

std::string_view OpName(FileOp::Kind kind) {
  switch (kind) {
    case FileOp::kCreate: return "create";
    case FileOp::kZeroFill: return "extend";
    case FileOp::kWrite: return "write";
    case FileOp::kSyncData: return "sync";
    case FileOp::kRename: return "rename";
    case FileOp::kSyncDir: return "sync directory";
    case FileOp::kUnlink: return "remove";
    case FileOp::kRead: return "read";
    case FileOp::kTruncate: return "truncate";
  }
  return "operation";
}

// What others may give back, and then the same operation succeeds.
bool IsLack(int error) {
  switch (error) {
    case ENOSPC:
    case EDQUOT:
    case EMFILE:
    case ENFILE:
    case ENOMEM:
    case ENOBUFS:
    case EAGAIN:
    case EINTR: return true;
    default: return false;
  }
}

DiskError Classify(FileOp::Kind kind, int error) {
  if (IsLack(error)) return DiskError::kNoSpace;
  if (kind == FileOp::kSyncData || kind == FileOp::kSyncDir) return DiskError::kSyncIo;
  return kind == FileOp::kRead ? DiskError::kReadIo : DiskError::kWriteIo;
}

int ErrorOf(int result) { return result == 0 ? 0 : errno; }

}  // namespace

// To open a pipe for reading is to wait for its writer, unless told not to.
FileRunner::FileRunner(int directory, Fault fault, Access access)
    : directory_(directory), fault_(std::move(fault)), access_(access == Access::kRead ? O_RDONLY | O_NONBLOCK : O_RDWR) {
  while (reserve_.size() < kReserveMax) {
    const int fd = fcntl(directory_, F_DUPFD_CLOEXEC, 0);
    if (fd < 0) break;
    reserve_.push_back(fd);
  }
}

FileRunner::~FileRunner() {
  for (const OpenFile& file : open_) close(file.fd);
  for (const int fd : reserve_) close(fd);
}

BatchResult FileRunner::Run(const Batch& batch) {
  names_ = batch.names;
  BatchResult result;
  result.lane = batch.lane;
  result.ticket = batch.ticket;
  for (size_t i = 0; i < batch.ops.size(); ++i) {
    const FileOp& op = batch.ops[i];
    int error = fault_ == nullptr ? 0 : fault_(op);
    if (error == 0) error = Execute(op, result);
    if (error == 0) continue;
    result.ok = false;
    result.failed_op = static_cast<uint16_t>(i);
    result.error = Classify(op.kind, error);
    result.what = std::string(OpName(op.kind)) + " " + NameOf(op.file) + ": " + std::strerror(error);
    if (error == EACCES) result.denied = NameOf(op.file);
    break;
  }
  return result;
}

int FileRunner::Execute(const FileOp& op, BatchResult& result) {
  switch (op.kind) {
    case FileOp::kCreate: return Create(op.file, op.length);
    case FileOp::kZeroFill: return op.unwritten ? Allocate(op) : ZeroFill(op);
    case FileOp::kWrite: return Write(op.file, op.bytes.view(), op.offset);
    case FileOp::kSyncData: return Sync(op.file, result);
    case FileOp::kRename:
      Forget(op.file);
      Forget(op.to);
      return ErrorOf(renameat(directory_, NameOf(op.file).c_str(), directory_, NameOf(op.to).c_str()));
    case FileOp::kSyncDir: return ErrorOf(fsync(directory_));
    case FileOp::kUnlink: return Remove(op.file);
    case FileOp::kRead: return Read(op, result);
    case FileOp::kTruncate: return Truncate(op.file, op.length);
  }
  return EINVAL;
}

// The other lane may have it open, and a file without a name keeps its space until nobody has: so it is emptied, too.
int FileRunner::Remove(FileId file) {
  Forget(file);
  int fd = -1;
  const bool is_open = Open(file, 0, &fd) == 0;
  int error = unlinkat(directory_, NameOf(file).c_str(), 0) == 0 || errno == ENOENT ? 0 : errno;
  if (is_open && error == 0) error = Shrink(fd);
  if (is_open) Close(fd);
  return error;
}

// A file system may give back at once what a file had, and every sync, also those of the log, waits for that.
int FileRunner::Shrink(int fd) {
  struct stat status;
  if (fstat(fd, &status) != 0) return errno;
  if (status.st_nlink > 0) return 0;  // it has another name, as in a copy by `cp -al`
  for (off_t size = status.st_size; size > 0;) {
    size = std::max<off_t>(0, size - kGivenBack);
    if (const int error = ErrorOf(ftruncate(fd, size))) return error;
    if (size == 0) break;
    if (const int error = ErrorOf(fsync(fd))) return error;
  }
  return 0;
}

int FileRunner::Sync(FileId file, BatchResult& result) {
  int fd = -1;
  if (const int error = Descriptor(file, &fd)) return error;
  const Time begin = Now();
  const int error = ErrorOf(fdatasync(fd));
  result.syncing += Now() - begin;
  return error;
}

int FileRunner::Read(const FileOp& op, BatchResult& result) {
  int fd = -1;
  if (const int error = Descriptor(op.file, &fd)) return error;
  // What is not synced stays in the system's memory, and so does everything where the file system does not know this advice.
  if (op.from_disk) posix_fadvise(fd, static_cast<off_t>(op.offset), static_cast<off_t>(op.length), POSIX_FADV_DONTNEED);
  size_t have = 0;
  int error = 0;
  Blob bytes = Blob::Make(op.length, [&](char* to) {
    while (have < op.length) {
      const ssize_t got = pread(fd, to + have, op.length - have, static_cast<off_t>(op.offset + have));
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) error = errno;
      if (got <= 0) break;
      have += static_cast<size_t>(got);
    }
  });
  if (error != 0) return error;
  result.reads.push_back(have == op.length ? std::move(bytes) : Blob(bytes.view().substr(0, have)));
  return 0;
}

int FileRunner::Write(FileId file, std::string_view bytes, uint64_t offset) {
  int fd = -1;
  if (const int error = Descriptor(file, &fd)) return error;
  while (!bytes.empty()) {
    const ssize_t put = pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) return errno;
    bytes.remove_prefix(static_cast<size_t>(put));
    offset += static_cast<uint64_t>(put);
  }
  return 0;
}

int FileRunner::ZeroFill(const FileOp& op) {
  const std::string zeros(std::min<uint64_t>(op.length, kZeroChunk), '\0');
  for (uint64_t done = 0; done < op.length;) {
    const uint64_t size = std::min<uint64_t>(op.length - done, zeros.size());
    if (const int error = Write(op.file, {zeros.data(), size}, op.offset + done)) return error;
    done += size;
  }
  return 0;
}

int FileRunner::Allocate(const FileOp& op) {
  int fd = -1;
  if (const int error = Descriptor(op.file, &fd)) return error;
  return posix_fallocate(fd, static_cast<off_t>(op.offset), static_cast<off_t>(op.length));
}

int FileRunner::Truncate(FileId file, uint64_t size) {
  int fd = -1;
  if (const int error = Descriptor(file, &fd)) return error;
  return ErrorOf(ftruncate(fd, static_cast<off_t>(size)));
}

// Where there is room from the start, the syncs of a file that grows hold up those of the log much less.
int FileRunner::Create(FileId file, uint64_t likely_length) {
  Forget(file);
  int fd = -1;
  if (const int error = Open(file, O_CREAT | O_TRUNC, &fd)) return error;
  if (likely_length > 0 && fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(likely_length)) != 0 && errno == ENOSPC) {
    Close(fd);
    return ENOSPC;
  }
  Remember(file, fd);
  return 0;
}

int FileRunner::Descriptor(FileId file, int* fd) {
  const auto found = std::find_if(open_.begin(), open_.end(), [&](const OpenFile& open) { return open.id == file; });
  if (found != open_.end()) {
    std::rotate(found, found + 1, open_.end());
  } else {
    int opened = -1;
    if (const int error = Open(file, 0, &opened)) return error;
    Remember(file, opened);
  }
  *fd = open_.back().fd;
  return 0;
}

int FileRunner::Open(FileId file, int flags, int* fd) {
  const std::string name = NameOf(file);
  for (;;) {
    *fd = openat(directory_, name.c_str(), access_ | O_CLOEXEC | flags, 0600);
    if (*fd >= 0) return 0;
    if ((errno != EMFILE && errno != ENFILE) || reserve_.empty()) return errno;
    close(reserve_.back());
    reserve_.pop_back();
  }
}

// The descriptor goes back to the reserve, if that has given one.
void FileRunner::Close(int fd) {
  if (reserve_.size() < kReserveMax && dup3(directory_, fd, O_CLOEXEC) == fd) {
    reserve_.push_back(fd);
  } else {
    close(fd);
  }
}

void FileRunner::Remember(FileId file, int fd) {
  open_.push_back({file, fd});
  if (open_.size() <= kOpenFilesMax) return;
  Close(open_.front().fd);
  open_.erase(open_.begin());
}

void FileRunner::Forget(FileId file) {
  const auto found = std::find_if(open_.begin(), open_.end(), [&](const OpenFile& open) { return open.id == file; });
  if (found == open_.end()) return;
  Close(found->fd);
  open_.erase(found);
}

}  // namespace bramah::net_real
