#include "sim/run/directories.h"

#include <algorithm>

#include "core/base/check.h"

namespace bramah::sim {

DirectoryFiles FilesOn(const Disk& disk) {
  DirectoryFiles files;
  for (const FileInfo& file : disk.List()) files[file.id] = disk.View(file.id).value_or("");
  return files;
}

bool SaveDirectory(const Disk& disk, const cell::Limits& limits, backup::Backup& saved) {
  return !backup::OfReplica(InspectFiles(FilesOn(disk)), saved, limits).has_value();
}

Disk DiskAfter(const std::vector<FileOp>& ops) {
  Disk disk;
  std::vector<Blob> reads;
  for (const FileOp& op : ops) BRAMAH_CHECK(!disk.Apply(op, &reads).has_value());
  return disk;
}

// The zeros at the end of a preallocated file are not written, which would be slow.
Disk DiskWith(const DirectoryFiles& files) {
  std::vector<FileOp> ops;
  const auto add = [&ops](FileOp::Kind kind, FileId file) -> FileOp& {
    FileOp& op = ops.emplace_back();
    op.kind = kind;
    op.file = file;
    return op;
  };
  for (const auto& [file, bytes] : files) {
    add(FileOp::kCreate, file);
    add(FileOp::kZeroFill, file).length = bytes.size();
    const size_t used =
        file.kind == FileKind::kSegment ? std::min(bytes.size(), bytes.find_last_not_of('\0') + 1 + kSectorBytes) : bytes.size();
    add(FileOp::kWrite, file).bytes = Blob(bytes.substr(0, used));
    add(FileOp::kSyncData, file);
  }
  add(FileOp::kSyncDir, FileId());
  return DiskAfter(ops);
}

storage::Inspection InspectFiles(const DirectoryFiles& files) {
  std::vector<FileInfo> listed;
  std::vector<Blob> contents;
  for (const auto& [file, bytes] : files) {
    listed.push_back({file, bytes.size()});
    contents.emplace_back(bytes);
  }
  return storage::Inspect(listed, contents);
}

}  // namespace bramah::sim
