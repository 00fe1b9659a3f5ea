#include "bramah/internal/process/real_disk.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "bramah/internal/client/outcome_status.h"
#include "net_real/base/input.h"

namespace bramah {

absl::Status RealDisk::Open(const std::string& path) {
  const int error = directory_.OpenForService(path);
  if (error == EWOULDBLOCK) {
    return StatusWith(absl::StatusCode::kFailedPrecondition, "directory_in_use", "another process uses the directory " + path,
                      "stop that process, or give this one its own ProcessOptions::directory");
  }
  std::error_code unusable(error, std::system_category());
  std::set<std::string, std::less<>> files;
  std::filesystem::directory_iterator entry;
  if (!unusable) entry = std::filesystem::directory_iterator(path, unusable);
  for (; !unusable && entry != std::filesystem::directory_iterator(); entry.increment(unusable)) {
    // A link that leads nowhere is listed, so that the process does not take its file for one that never existed.
    std::error_code ignored;
    if (!entry->is_directory(ignored)) files.insert(entry->path().filename());
  }
  if (unusable) {
    return StatusWith(absl::StatusCode::kFailedPrecondition, "bad_directory",
                      "cannot use the directory " + path + ": " + unusable.message(),
                      "set ProcessOptions::directory to one whose parent exists and that this user may write");
  }
  queue_.emplace(static_cast<QueuedDisk::Host*>(this), std::move(files));
  lane_.emplace(directory_.fd(), nullptr, [this](net_real::BatchResult result) {
    loop_->Post(loop_->WhileAlive([this, result = std::move(result)] { EndBatch(result); }));
  });
  return absl::OkStatus();
}

absl::StatusOr<std::string> RealDisk::ReadFile(std::string_view name) {
  const std::string file(name);
  const int fd = openat(directory_.fd(), file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return absl::DataLossError("cannot read " + file + ": " + std::strerror(errno) + "; check the file and the disk");
  std::string contents;
  const std::optional<net_real::Failure> failure = net_real::ReadInput(fd, file, contents.max_size(), &contents);
  close(fd);
  if (failure.has_value()) return absl::DataLossError(failure->cause + "; check the file and the disk");
  return contents;
}

// All changes of one handler, and of the handlers that are due with it, go into one batch.
void RealDisk::Queued(const FileOp& /*op*/, std::string_view /*name*/, std::string_view /*to*/) {
  if (begins_soon_) return;
  begins_soon_ = true;
  loop_->Post(loop_->WhileAlive([this] { BeginBatch(); }));
}

void RealDisk::Misused(std::string why) { host_->Broken(std::move(why)); }

void RealDisk::BeginBatch() {
  begins_soon_ = false;
  if (const QueuedDisk::Batch* const batch = queue_.value().Begin())
    lane_.value().Push({.ops = batch->ops, .names = &batch->names});
}

void RealDisk::EndBatch(const net_real::BatchResult& result) {
  queue_.value().End(result.ok ? std::nullopt : std::optional(result.error), result.what);
  BeginBatch();
}

}  // namespace bramah
