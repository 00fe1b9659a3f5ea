#include "net_real/metrics/machine_metrics.h"

#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <system_error>

#include "core/api/files.h"

namespace bramah::net_real {
namespace {

namespace fs = std::filesystem;

double Seconds(const timeval& time) { return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6; }
double Seconds(const timespec& time) { return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9; }

// Field `number` of /proc/self/stat, counted as proc(5) does. The second is a name that may contain blanks, and ends with ')'.
uint64_t StatField(int number) {
  std::ifstream file("/proc/self/stat");
  std::string text;
  std::getline(file, text);
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  std::string field;
  for (int i = 3; i <= number; ++i) fields >> field;
  return std::strtoull(field.c_str(), nullptr, 10);
}

// The wall clock may be set while the process runs; when it started does not change for that.
double StartSeconds() {
  constexpr int kStartTicks = 22;
  timespec wall{};
  timespec since_boot{};
  clock_gettime(CLOCK_REALTIME, &wall);
  clock_gettime(CLOCK_BOOTTIME, &since_boot);
  const double started = static_cast<double>(StatField(kStartTicks)) / static_cast<double>(sysconf(_SC_CLK_TCK));
  return Seconds(wall) - Seconds(since_boot) + started;
}

uint64_t EntriesOf(const fs::path& directory) {
  std::error_code error;
  uint64_t count = 0;
  for (fs::directory_iterator entry(directory, error); !error && entry != fs::end(entry); entry.increment(error)) ++count;
  return count;
}

}  // namespace

ProcessMetrics MeasureProcess() {
  constexpr int kVirtualBytes = 23;
  constexpr int kResidentPages = 24;
  static const double start = StartSeconds();
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return {.cpu_seconds = Seconds(used.ru_utime) + Seconds(used.ru_stime),
          .start_seconds = start,
          .resident_bytes = StatField(kResidentPages) * static_cast<uint64_t>(sysconf(_SC_PAGESIZE)),
          .virtual_bytes = StatField(kVirtualBytes),
          .open_files = EntriesOf("/proc/self/fd"),
          .open_files_max = files.rlim_cur};
}

DiskMetrics MeasureDisk(const std::string& directory) {
  DiskMetrics disk;
  std::error_code error;
  const fs::space_info space = fs::space(directory, error);
  if (!error) disk = {.free_bytes = space.available, .size_bytes = space.capacity};
  uint64_t latest = 0;
  for (fs::directory_iterator entry(directory, error); !error && entry != fs::end(entry); entry.increment(error)) {
    const std::optional<FileId> file = ParseFileName(entry->path().filename().string());
    struct stat status{};
    if (!file.has_value() || stat(entry->path().c_str(), &status) != 0) continue;
    if (file->kind == FileKind::kSegment) disk.log_bytes += static_cast<uint64_t>(status.st_size);
    if (file->kind != FileKind::kSnapshot || file->seq < latest) continue;
    latest = file->seq;
    disk.snapshot_bytes = static_cast<uint64_t>(status.st_size);
    disk.snapshot_seconds = Seconds(status.st_mtim);
  }
  return disk;
}

}  // namespace bramah::net_real
