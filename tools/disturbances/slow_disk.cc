// A library for LD_PRELOAD that makes the disks of real processes hang or crawl. Files in the working directory control it. While
// hang-N exists, syncs of the device N do not return. While slow-N exists, a process writes 1.3 MB/s to that device.
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <mutex>
#include <string>
#include <thread>

namespace {

bool IsOrdered(const char* order, int fd) {
  struct stat file = {};
  return fstat(fd, &file) == 0 && access((order + std::to_string(file.st_dev)).c_str(), F_OK) == 0;
}

// A volume in memory would sync at once, so each sync takes 2 ms.
int Sync(long call, int fd) {
  do {
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  } while (IsOrdered("hang-", fd));
  return static_cast<int>(syscall(call, fd));
}

}  // namespace

// NOLINTBEGIN(readability-identifier-naming, readability-inconsistent-declaration-parameter-name): the C library names these.
extern "C" int fsync(int fd) { return Sync(SYS_fsync, fd); }
extern "C" int fdatasync(int fd) { return Sync(SYS_fdatasync, fd); }

extern "C" ssize_t pwrite(int fd, const void* data, size_t bytes, off_t offset) {
  static std::mutex disk;
  if (IsOrdered("slow-", fd)) {
    const std::lock_guard lock(disk);
    std::this_thread::sleep_for(std::chrono::microseconds(bytes * 10 / 13));
  }
  return syscall(SYS_pwrite64, fd, data, bytes, offset);
}

extern "C" ssize_t pwrite64(int fd, const void* data, size_t bytes, off64_t offset) { return pwrite(fd, data, bytes, offset); }
// NOLINTEND(readability-identifier-naming, readability-inconsistent-declaration-parameter-name)
