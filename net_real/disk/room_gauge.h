// RoomGauge measures the room that a replica has on its volume: its own files and the free space [ST-19].
#ifndef BRAMAH_NET_REAL_DISK_ROOM_GAUGE_H_
#define BRAMAH_NET_REAL_DISK_ROOM_GAUGE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace bramah::net_real {

class RoomGauge {
 public:
  explicit RoomGauge(std::string directory) : directory_(std::move(directory)) {}

  // Measures once more, and returns the largest of the last few results, because a file system gives back the space of a removed
  // file late. 0: it is unknown. It may block on the disk.
  uint64_t Measure();

 private:
  std::string directory_;
  std::array<uint64_t, 4> results_ = {};
  size_t count_ = 0;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_DISK_ROOM_GAUGE_H_
