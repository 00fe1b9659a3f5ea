// FileWatch notices that a file of a running replica has lost its name: it was deleted or replaced, or its directory was moved or
// unmounted. The replica could go on writing to it, but would not find it at its next start.
#ifndef BRAMAH_NET_REAL_DISK_FILE_WATCH_H_
#define BRAMAH_NET_REAL_DISK_FILE_WATCH_H_

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"

namespace bramah::net_real {

class FileWatch {
 public:
  // `files` are in `directory` now.
  FileWatch(std::string directory, const std::vector<FileInfo>& files);

  // Call these before and after the replica's own operations.
  void Begins(absl::Span<const FileOp> ops);
  void Completed(absl::Span<const FileOp> ops);

  // Returns a file that has lost its name. It may block on the disk. One thread may call it, beside that of the two above.
  std::optional<FileId> FindLost();
  // Calls FindLost every second on a thread of its own, until Stop or until `lost` has been called. `also` is further
  // work for that thread, which may block on the disk too.
  void Start(std::function<void(FileId)> lost, std::function<void()> also = [] {});
  void Stop() { thread_ = std::jthread(); }

 private:
  struct Known {
    uint64_t number = 0;  // tells it from an earlier file of that name
    ino_t inode = 0;      // 0: not seen yet
  };

  void Add(FileId file);

  const std::string directory_;
  std::mutex mutex_;
  std::map<FileId, Known> files_;
  uint64_t added_ = 0;
  std::jthread thread_;  // last, because it uses the others
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_DISK_FILE_WATCH_H_
