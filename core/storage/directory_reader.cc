#include "core/storage/directory_reader.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/storage/file_ops.h"
#include "core/storage/snapshot_file.h"

namespace bramah::storage {

// The identity names the owner of all else. The snapshot is in memory twice for a moment, so it comes before the log.
DirectoryReader::DirectoryReader(absl::Span<const FileInfo> files) {
  found_.files.assign(files.begin(), files.end());
  std::ranges::sort(found_.files, {}, &FileInfo::id);
  const auto add = [this](FileKind kind, std::vector<FileInfo>& list) {
    std::ranges::copy_if(found_.files, std::back_inserter(list), [kind](const FileInfo& file) { return file.id.kind == kind; });
  };
  add(FileKind::kIdentity, wanted_);
  add(FileKind::kVote, wanted_);
  add(FileKind::kSnapshot, snapshots_);
  if (!snapshots_.empty()) {
    wanted_.push_back(snapshots_.back());
    snapshots_.pop_back();
  }
  add(FileKind::kSegment, wanted_);
}

bool DirectoryReader::NextBatch(uint64_t bytes_max, std::vector<FileOp>* ops) {
  for (uint64_t bytes = 0; asked_ < wanted_.size() && bytes < bytes_max; ++asked_) {
    ops->push_back(ReadFile(wanted_[asked_].id, 0, wanted_[asked_].size));
    bytes += wanted_[asked_].size;
  }
  return !ops->empty();
}

void DirectoryReader::Completed(absl::Span<const Blob> reads) {
  BRAMAH_CHECK(reads.size() <= asked_);
  for (size_t i = 0; i < reads.size(); ++i) Take(FileInfo(wanted_[asked_ - reads.size() + i]), reads[i]);
}

void DirectoryReader::Take(const FileInfo& file, const Blob& bytes) {
  if (file.id.kind == FileKind::kIdentity) {
    found_.identity = bytes;
    if (const std::optional<Identity> identity = ParseIdentity(bytes.view())) owner_ = OwnerOf(*identity);
  }
  if (file.id.kind == FileKind::kVote && file.id.seq < found_.votes.size()) found_.votes[file.id.seq] = bytes;
  if (!owner_.has_value()) return;
  if (file.id.kind == FileKind::kSegment) found_.scans.push_back(ScanSegment(*owner_, file.id.seq, file.size, bytes));
  if (file.id.kind != FileKind::kSnapshot) return;
  // A log that reaches an older snapshot reaches the newest whole one too, or ends before it.
  found_.snapshot = ParseSnapshotFile(*owner_, LogIndex(file.id.seq), bytes.view());
  if (found_.snapshot.has_value()) return;
  found_.bad_snapshot = true;
  if (snapshots_.empty()) return;
  wanted_.push_back(snapshots_.back());
  snapshots_.pop_back();
}

}  // namespace bramah::storage
