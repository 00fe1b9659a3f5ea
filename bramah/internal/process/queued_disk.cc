#include "bramah/internal/process/queued_disk.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/base/hash.h"

namespace bramah {
namespace {

constexpr size_t kFileNameBytesMax = 255;

std::string QuotedFileName(std::string_view name) {
  constexpr size_t kShownMax = 60;
  return "'" + absl::Utf8SafeCEscape(std::string(name.substr(0, kShownMax))) + (name.size() > kShownMax ? "...'" : "'");
}

// Returns "" for a valid name.
std::string ProblemOfFileName(const char* call, std::string_view name) {
  const bool has_separator = name.contains('/') || name.contains('\0');
  if (!name.empty() && name.size() <= kFileNameBytesMax && !has_separator && name != "." && name != "..") return "";
  return absl::StrCat(call, " got the file name ", QuotedFileName(name), "; use 1 to ", kFileNameBytesMax,
                      " bytes without a slash or NUL, and not '.' or '..'");
}

absl::Status StatusOfDiskError(DiskError error, std::string_view what) {
  if (error == DiskError::kNoSpace) {
    return absl::ResourceExhaustedError("the disk is full (" + std::string(what) + "); free some space and restart the process");
  }
  return absl::DataLossError("the disk has failed (" + std::string(what) + "); check it and restart the process");
}

}  // namespace

FileId QueuedDisk::IdOf(std::string_view name) { return {FileKind::kNamed, Hash64(name)}; }

bool QueuedDisk::IsName(const char* call, std::string_view name) {
  std::string problem = ProblemOfFileName(call, name);
  if (problem.empty()) return true;
  host_->Misused(std::move(problem));
  return false;
}

bool QueuedDisk::Exists(const char* call, std::string_view name) {
  if (files_.contains(name)) return true;
  if (IsName(call, name)) {
    host_->Misused(absl::StrCat(call, " got the file ", QuotedFileName(name), ", which does not exist; call Create first"));
  }
  return false;
}

absl::StatusOr<std::string> QueuedDisk::Read(std::string_view name) {
  if (const std::string problem = ProblemOfFileName("Read", name); !problem.empty()) return absl::InvalidArgumentError(problem);
  if (!failure_.ok()) return failure_;
  if (!files_.contains(name)) return absl::NotFoundError("there is no file " + QuotedFileName(name));
  if (queued_.names.contains(IdOf(name)) || (running_.has_value() && running_->names.contains(IdOf(name)))) {
    return absl::FailedPreconditionError(QuotedFileName(name) + " has a queued change or Sync; read it in the Sync's callback");
  }
  return host_->ReadFile(name);
}

void QueuedDisk::Create(std::string_view name) {
  if (!IsName("Create", name)) return;
  // Emptying the former file would be no change of names, which a sync of the directory makes durable.
  if (files_.contains(name)) Remove(name);
  files_.emplace(name);
  names_are_durable_ = false;
  Queue({.kind = FileOp::kCreate}, name);
}

void QueuedDisk::Write(std::string_view name, uint64_t offset, std::string bytes) {
  if (Exists("Write", name)) Queue({.kind = FileOp::kWrite, .offset = offset, .bytes = Blob(std::string_view(bytes))}, name);
}

void QueuedDisk::Truncate(std::string_view name, uint64_t size) {
  if (Exists("Truncate", name)) Queue({.kind = FileOp::kTruncate, .length = size}, name);
}

void QueuedDisk::Rename(std::string_view from, std::string_view to) {
  if (!Exists("Rename", from) || !IsName("Rename", to)) return;
  files_.erase(std::string(from));
  former_files_.insert(IdOf(from));
  files_.emplace(to);
  names_are_durable_ = false;
  Queue({.kind = FileOp::kRename, .to = IdOf(to)}, from, to);
}

void QueuedDisk::Remove(std::string_view name) {
  if (!IsName("Remove", name)) return;
  former_files_.insert(IdOf(name));
  const bool existed = files_.erase(std::string(name)) > 0;
  if (!existed) return;
  names_are_durable_ = false;
  Queue({.kind = FileOp::kUnlink}, name);
}

// A file that was removed or renamed has no contents to sync, but a change of names.
void QueuedDisk::Sync(std::string_view name, std::function<void(absl::Status)> done) {
  const FileId file = IdOf(name);
  if (!former_files_.contains(file) && !Exists("Sync", name)) return;
  std::vector<FileOp>& ops = queued_.ops;
  const auto is_no_own_write = [file](const FileOp& op) { return op.kind != FileOp::kWrite || op.file != file; };
  const auto earlier = std::find_if(ops.rbegin(), ops.rend(), is_no_own_write);
  if (earlier != ops.rend() && earlier->kind == FileOp::kSyncData && earlier->file == file) ops.erase(std::next(earlier).base());
  const bool exists = files_.contains(name);
  Queue({.kind = exists ? FileOp::kSyncData : FileOp::kSyncDir}, name);
  if (exists && !names_are_durable_) ops.push_back({.kind = FileOp::kSyncDir, .file = file});
  names_are_durable_ = true;
  if (done != nullptr) queued_.callbacks.push_back(std::move(done));
}

void QueuedDisk::Queue(FileOp op, std::string_view name, std::string_view to) {
  op.file = IdOf(name);
  queued_.names.try_emplace(op.file, name);
  if (op.kind == FileOp::kRename) queued_.names.try_emplace(op.to, to);
  host_->Queued(queued_.ops.emplace_back(std::move(op)), name, to);
}

const QueuedDisk::Batch* QueuedDisk::Begin() {
  if (running_.has_value() || queued_.ops.empty()) return nullptr;
  running_ = std::exchange(queued_, {});
  // After a failed sync the system may have dropped what it could not write, and a later sync would succeed all the same.
  if (!failure_.ok()) running_->ops.clear();
  return &*running_;
}

void QueuedDisk::End(std::optional<DiskError> error, std::string_view what) {
  if (error.has_value()) failure_.Update(StatusOfDiskError(*error, what));
  const std::optional<Batch> ended = std::exchange(running_, std::nullopt);
  for (const auto& done : ended.value().callbacks) done(failure_);
}

}  // namespace bramah
