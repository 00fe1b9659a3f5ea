#include "cli/server/partition.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace bramah::cli {
namespace {

int MakeSharedFile(off_t size) {
  const int fd = memfd_create("bramah-partition", 0);  // not closed by exec
  if (fd < 0 || ftruncate(fd, size) != 0) throw std::system_error(errno, std::system_category(), "cannot share memory");
  return fd;
}

}  // namespace

Partition::Partition() : Partition(MakeSharedFile(kSeats * sizeof(Seat))) {}

Partition::Partition(int fd) : fd_(fd) {
  void* const memory = mmap(nullptr, kSeats * sizeof(Seat), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (memory == MAP_FAILED) throw std::system_error(errno, std::system_category(), "cannot share memory");
  seats_ = static_cast<Seat*>(memory);
}

Partition::~Partition() {
  munmap(seats_, kSeats * sizeof(Seat));
  close(fd_);
}

std::unique_ptr<Partition> Partition::Inherit(int fd) {
  struct stat file {};
  const bool fits = fstat(fd, &file) == 0 && S_ISREG(file.st_mode) && file.st_size == kSeats * sizeof(Seat);
  return fits && (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDWR ? std::unique_ptr<Partition>(new Partition(fd)) : nullptr;
}

void Partition::Set(const std::map<uint32_t, uint32_t>& groups) {
  size_t next = 0;
  for (const auto& [replica, group] : groups) {
    if (next < kSeats) seats_[next++] = uint64_t{replica} << 32 | group;
  }
  while (next < kSeats) seats_[next++] = 0;
}

uint32_t Partition::GroupOf(uint32_t replica) const {
  for (size_t i = 0; i < kSeats; ++i) {
    const uint64_t seat = seats_[i];
    if (seat == 0) break;
    if (seat >> 32 == replica) return static_cast<uint32_t>(seat);
  }
  return 0;
}

}  // namespace bramah::cli
