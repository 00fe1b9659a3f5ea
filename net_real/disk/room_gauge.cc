#include "net_real/disk/room_gauge.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "core/api/files.h"

namespace bramah::net_real {
namespace {

// It counts blocks, because a snapshot has all of its own before they are written.
uint64_t BytesOfReplicaFiles(const std::string& directory) {
  constexpr uint64_t kStatBlockBytes = 512;
  std::error_code error;
  uint64_t bytes = 0;
  for (std::filesystem::directory_iterator file(directory, error); !error && file != end(file); file.increment(error)) {
    struct stat info {};
    if (!ParseFileName(file->path().filename().string()).has_value() || stat(file->path().c_str(), &info) != 0) continue;
    bytes += static_cast<uint64_t>(info.st_blocks) * kStatBlockBytes;
  }
  return bytes;
}

}  // namespace

// The replica changes its files meanwhile. The smaller of the two sizes never counts the same space twice.
uint64_t RoomGauge::Measure() {
  const uint64_t before = BytesOfReplicaFiles(directory_);
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(directory_, error);
  if (!error) results_[count_++ % results_.size()] = space.available + std::min(before, BytesOfReplicaFiles(directory_));
  return *std::ranges::max_element(results_);
}

}  // namespace bramah::net_real
