// QueuedDisk: the ProcessDisk of both hosts. It checks the calls of a process, and turns them into batches of file operations,
// which the simulated disk or a real one carries out one at a time. It does no I/O itself.
#ifndef BRAMAH_BRAMAH_INTERNAL_PROCESS_QUEUED_DISK_H_
#define BRAMAH_BRAMAH_INTERNAL_PROCESS_QUEUED_DISK_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "bramah/process.h"
#include "core/api/files.h"

namespace bramah {

class QueuedDisk final : public ProcessDisk {
 public:
  struct Batch {
    std::vector<FileOp> ops;
    std::map<FileId, std::string> names;  // The names of the files in `ops`.
    std::vector<std::function<void(absl::Status)>> callbacks;
  };

  // What a host does for its disk.
  class Host {
   public:
    // Returns the contents of an existing file, as the batches so far have left them.
    virtual absl::StatusOr<std::string> ReadFile(std::string_view name) = 0;
    // Hears of each call that changes or syncs a file. The host has to call Begin after the present handler of the process.
    virtual void Queued(const FileOp& op, std::string_view name, std::string_view to) = 0;
    // Hears of a call that is a bug of the process, and is ignored. `why` has the cause and the remedy.
    virtual void Misused(std::string why) = 0;

   protected:
    ~Host() = default;
  };

  static FileId IdOf(std::string_view name);

  // `host` outlives this object. `files` are the names of those that exist.
  QueuedDisk(Host* host, std::set<std::string, std::less<>> files) : host_(host), files_(std::move(files)) {}

  // Returns the batch to carry out next, which stays unchanged until End. Null if none is due, or one is under way. After a
  // failure, batches have no operations.
  const Batch* Begin();
  // Ends that batch, and runs the callbacks of its syncs. If it has failed, `what` says which operation did, and why.
  void End(std::optional<DiskError> error, std::string_view what);

  std::vector<std::string> List() override { return {files_.begin(), files_.end()}; }
  absl::StatusOr<std::string> Read(std::string_view name) override;
  void Create(std::string_view name) override;
  void Write(std::string_view name, uint64_t offset, std::string bytes) override;
  void Truncate(std::string_view name, uint64_t size) override;
  void Rename(std::string_view from, std::string_view to) override;
  void Remove(std::string_view name) override;
  void Sync(std::string_view name, std::function<void(absl::Status)> done) override;

 private:
  // These report a misuse of the function `call` if they return false.
  bool IsName(const char* call, std::string_view name);
  bool Exists(const char* call, std::string_view name);
  void Queue(FileOp op, std::string_view name, std::string_view to = {});

  Host* host_;
  std::set<std::string, std::less<>> files_;  // As they are after the queued changes.
  std::set<FileId> former_files_;             // This process has removed or renamed them.
  Batch queued_;
  std::optional<Batch> running_;
  bool names_are_durable_ = false;  // After the queued operations. An earlier process may have left changes that are not.
  absl::Status failure_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_PROCESS_QUEUED_DISK_H_
