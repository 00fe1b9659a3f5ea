#include "net_real/disk/stored_files.h"

#include <utility>

#include "net_real/disk/access.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/file_batch.h"

namespace bramah::net_real {
namespace {

std::vector<FileOp> ReadsOf(const std::vector<FileInfo>& files) {
  std::vector<FileOp> ops;
  for (const FileInfo& file : files) {
    const bool temporary = file.id.kind == FileKind::kIdentityTmp || file.id.kind == FileKind::kSnapshotTmp;
    FileOp& op = ops.emplace_back();
    op.kind = FileOp::kRead;
    op.file = file.id;
    op.length = temporary ? 0 : file.size;
  }
  return ops;
}

}  // namespace

std::optional<Failure> ReadStoredFiles(const std::string& path, StoredFiles* found) {
  Directory directory;
  if (std::optional<Failure> failure = directory.OpenToRead(path)) return failure;
  if (directory.List().empty()) {
    return Failure{kExitDirectory, "empty_directory", path + " contains no replica files",
                   "pass a replica's --dir; those of 'bramah cell up --dir DIR' are DIR/r1, DIR/r2 and so on"};
  }
  const std::vector<FileOp> ops = ReadsOf(directory.List());
  FileRunner runner(directory.fd(), nullptr, FileRunner::Access::kRead);
  BatchResult result = runner.Run({Lane::kBulk, 1, ops});
  // A replica that has started meanwhile has changed them.
  if (std::optional<Failure> failure = directory.FindUser(path)) return failure;
  if (result.denied.has_value()) return AccessDenied(path, *result.denied);
  if (!result.ok) return Failure{kExitIo, "io", "cannot inspect " + path + ": " + result.what, "check the disk"};
  *found = {directory.List(), std::move(result.reads)};
  return std::nullopt;
}

}  // namespace bramah::net_real
