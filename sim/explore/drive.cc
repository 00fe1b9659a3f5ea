#include "sim/explore/drive.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/storage/recovery.h"
#include "sim/explore/contents.h"

namespace bramah::sim::explore {
namespace {

constexpr uint64_t kDriveBlockBytes = 4'096;

void Carry(Disk& disk, const FileOp& op, std::vector<Blob>& reads) { BRAMAH_CHECK(!disk.Apply(op, &reads).has_value()); }

FileOp OpOn(FileId file, FileOp::Kind kind, uint64_t length = 0) {
  FileOp op;
  op.kind = kind;
  op.file = file;
  op.length = length;
  return op;
}

Disk Torn(Disk disk, FileOp write) {
  const uint64_t end = write.offset + write.bytes.size();
  write.offset -= write.offset % kDriveBlockBytes;
  write.bytes = Blob(std::string(end - write.offset, '?'));
  std::vector<Blob> reads;
  Carry(disk, write, reads);
  Carry(disk, OpOn(write.file, FileOp::kSyncData), reads);
  return disk;
}

}  // namespace

void Drive::Issue(Lane lane, absl::Span<const FileOp> ops) {
  BRAMAH_CHECK(batch(lane).empty());
  for (const FileOp& op : ops) {
    const bool ignored = lies_ && lane == Lane::kLog && op.kind == FileOp::kSyncData && op.file.kind == FileKind::kSegment;
    if (!ignored) batches_[static_cast<size_t>(lane)].push_back(op);
  }
}

std::vector<Blob> Drive::Complete(Lane lane) {
  Disk disk = disk_->Clone();
  std::vector<Blob> reads;
  for (const FileOp& op : std::exchange(batches_[static_cast<size_t>(lane)], {})) Carry(disk, op, reads);
  disk_ = std::make_shared<Disk>(std::move(disk));
  return reads;
}

Persistent Drive::Durable() const { return PoweredOff(disk_->Clone()).Recover(); }

Persistent Drive::DurableAfterSync() const {
  Drive later = *this;
  later.Complete(Lane::kLog);
  return later.Durable();
}

std::vector<Drive> Drive::PowerLosses() const {
  std::vector<Drive> drives;
  std::vector<Persistent> found;
  for (const Disk& after_bulk : Interruptions(*disk_, Lane::kBulk)) {
    for (Disk& after_log : Interruptions(after_bulk, Lane::kLog)) {
      Drive drive = PoweredOff(std::move(after_log));
      const Persistent state = drive.Recover();
      if (std::ranges::contains(found, state)) continue;
      found.push_back(state);
      drives.push_back(std::move(drive));
    }
  }
  return drives;
}

// Only a sync changes what is durable. A write that survives without one is the same as a write with its sync.
std::vector<Disk> Drive::Interruptions(const Disk& disk, Lane lane) const {
  std::vector<Disk> disks;
  disks.push_back(disk.Clone());
  Disk working = disk.Clone();
  std::vector<Blob> reads;
  for (const FileOp& op : batch(lane)) {
    if (op.kind == FileOp::kWrite) disks.push_back(Torn(working.Clone(), op));
    Carry(working, op, reads);
    if (op.kind == FileOp::kSyncData || op.kind == FileOp::kSyncDir) disks.push_back(working.Clone());
  }
  return disks;
}

Drive Drive::PoweredOff(Disk disk) const {
  disk.CrashMachine({.lost_ppm = 1'000'000});
  Drive drive(id_, lies_);
  drive.disk_ = std::make_shared<Disk>(std::move(disk));
  return drive;
}

Persistent Drive::Recover() const {
  const std::vector<FileInfo> files = List();
  std::vector<Blob> contents;
  Disk shared = *disk_;  // reads change no file
  for (const FileInfo& file : files) Carry(shared, OpOn(file.id, FileOp::kRead, file.size), contents);
  const storage::StartingPoint start = storage::Recover(IdentityOf(id_), kSegmentBytes, files, contents);
  if (start.refusal.has_value()) return {};
  return Summarize(id_, start.recovered.hard, start.recovered.snapshot.value_or(raft::Snapshot()), start.recovered.entries);
}

}  // namespace bramah::sim::explore
