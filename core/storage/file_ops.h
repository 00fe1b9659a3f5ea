// Short spellings of the primitive file operations.
#ifndef BRAMAH_CORE_STORAGE_FILE_OPS_H_
#define BRAMAH_CORE_STORAGE_FILE_OPS_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "core/api/files.h"
#include "core/base/ids.h"
#include "core/storage/format.h"

namespace bramah::storage {

inline FileOp CreateFile(FileId file, uint64_t likely_length = 0) {
  return {.kind = FileOp::kCreate, .file = file, .length = likely_length};
}
inline FileOp SyncFile(FileId file) { return {.kind = FileOp::kSyncData, .file = file}; }
inline FileOp SyncDirectory() { return {.kind = FileOp::kSyncDir}; }
inline FileOp UnlinkFile(FileId file) { return {.kind = FileOp::kUnlink, .file = file}; }
inline FileOp RenameFile(FileId from, FileId to) { return {.kind = FileOp::kRename, .file = from, .to = to}; }
inline FileOp ZeroFill(FileId file, uint64_t offset, uint64_t length, bool unwritten = false) {
  return {.kind = FileOp::kZeroFill, .file = file, .offset = offset, .length = length, .unwritten = unwritten};
}
inline FileOp WriteFile(FileId file, uint64_t offset, Blob bytes) {
  return {.kind = FileOp::kWrite, .file = file, .offset = offset, .length = bytes.size(), .bytes = std::move(bytes)};
}
inline FileOp ReadFile(FileId file, uint64_t offset, uint64_t length) {
  return {.kind = FileOp::kRead, .file = file, .offset = offset, .length = length};
}
// What the disk holds, to be compared with what was written.
inline FileOp ReadBack(FileId file, uint64_t offset, uint64_t length) {
  return {.kind = FileOp::kRead, .file = file, .offset = offset, .length = length, .from_disk = true};
}

inline FileId SegmentFile(uint64_t seq) { return {FileKind::kSegment, seq}; }
inline FileId SnapshotTemporary(LogIndex index) { return {FileKind::kSnapshotTmp, index.value()}; }

// A segment that may be given its first record afterwards [ST-07].
inline void AppendAllocateSegment(uint64_t seq, uint64_t bytes, std::vector<FileOp>* ops, bool unwritten = false) {
  ops->push_back(CreateFile(SegmentFile(seq)));
  ops->push_back(ZeroFill(SegmentFile(seq), 0, bytes, unwritten));
  ops->push_back(SyncFile(SegmentFile(seq)));
  ops->push_back(SyncDirectory());
}

// Ends a segment behind the record that ends at `end` and has `crc`. Segment `next_seq` has to be durable by then [ST-07].
inline void AppendRoll(Position end, uint32_t crc, LogIndex next_index, uint64_t next_seq, std::vector<FileOp>* ops) {
  Blob roll = Blob::Make(kRollRecordBytes, [&](char* to) { StoreRollRecord(to, next_index, next_seq, crc); });
  ops->push_back(WriteFile(SegmentFile(end.seq), NextBlock(end.offset), std::move(roll)));
  ops->push_back(SyncFile(SegmentFile(end.seq)));
}

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_FILE_OPS_H_
