// What the operating system tells of this process, and of a replica's data directory and its disk. A disk that hangs holds up who
// asks: never the replica's thread.
#ifndef BRAMAH_NET_REAL_METRICS_MACHINE_METRICS_H_
#define BRAMAH_NET_REAL_METRICS_MACHINE_METRICS_H_

#include <cstdint>
#include <string>

namespace bramah::net_real {

struct ProcessMetrics {
  double cpu_seconds = 0;
  double start_seconds = 0;  // since 1970
  uint64_t resident_bytes = 0;
  uint64_t virtual_bytes = 0;
  uint64_t open_files = 0;
  uint64_t open_files_max = 0;
};

struct DiskMetrics {
  uint64_t free_bytes = 0;  // for this user
  uint64_t size_bytes = 0;
  uint64_t log_bytes = 0;
  uint64_t snapshot_bytes = 0;  // of the latest snapshot; 0: there is none
  double snapshot_seconds = 0;  // when it was written, since 1970
};

ProcessMetrics MeasureProcess();
// Zeros for what cannot be read.
DiskMetrics MeasureDisk(const std::string& directory);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_METRICS_MACHINE_METRICS_H_
