#include "net_real/disk/file_watch.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <utility>

namespace bramah::net_real {
namespace {

bool ChangesName(const FileOp& op) {
  return op.kind == FileOp::kCreate || op.kind == FileOp::kRename || op.kind == FileOp::kUnlink;
}

}  // namespace

FileWatch::FileWatch(std::string directory, const std::vector<FileInfo>& files) : directory_(std::move(directory)) {
  for (const FileInfo& file : files) Add(file.id);
}

void FileWatch::Add(FileId file) {
  const bool holds_state = file.kind == FileKind::kIdentity || file.kind == FileKind::kVote || file.kind == FileKind::kSegment ||
                           file.kind == FileKind::kSnapshot;
  if (holds_state) files_[file] = {++added_};
}

void FileWatch::Begins(absl::Span<const FileOp> ops) {
  if (std::ranges::none_of(ops, ChangesName)) return;
  const std::lock_guard lock(mutex_);
  for (const FileOp& op : ops) {
    if (ChangesName(op)) files_.erase(op.file);
    if (op.kind == FileOp::kRename) files_.erase(op.to);
  }
}

void FileWatch::Completed(absl::Span<const FileOp> ops) {
  if (std::ranges::none_of(ops, ChangesName)) return;
  const std::lock_guard lock(mutex_);
  for (const FileOp& op : ops) {
    if (ChangesName(op)) files_.erase(op.file);
    if (op.kind == FileOp::kCreate) Add(op.file);
    if (op.kind == FileOp::kRename) Add(op.to);
  }
}

// Other errors are those of the disk, which the replica's own operations meet too.
std::optional<FileId> FileWatch::FindLost() {
  std::unique_lock lock(mutex_);
  for (const auto& [file, before] : std::map(files_)) {
    lock.unlock();
    struct stat info {};
    const int error = stat((directory_ + "/" + FileName(file)).c_str(), &info) == 0 ? 0 : errno;
    lock.lock();
    const auto known = files_.find(file);
    if (known == files_.end() || known->second.number != before.number) continue;
    if (error == ENOENT || error == ENOTDIR || (error == 0 && before.inode != 0 && before.inode != info.st_ino)) return file;
    if (error == 0) known->second.inode = info.st_ino;
  }
  return std::nullopt;
}

void FileWatch::Start(std::function<void(FileId)> lost, std::function<void()> also) {
  thread_ = std::jthread([this, lost = std::move(lost), also = std::move(also)](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    do {
      if (const std::optional<FileId> file = FindLost()) return lost(*file);
      also();
    } while (!stopped.wait_for(lock, stop, std::chrono::seconds(1), [&stop] { return stop.stop_requested(); }));
  });
}

}  // namespace bramah::net_real
