#include "core/storage/snapshot_file.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/storage/file_ops.h"

namespace bramah::storage {

std::optional<SnapshotParts> SplitSnapshotFile(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Raw(kSnapshotMagic.size()) != kSnapshotMagic || in.U32() != kFormatVersion) return std::nullopt;
  SnapshotParts parts;
  parts.owner = GetOwner(in);
  parts.meta.index = LogIndex(in.U64());
  parts.meta.term = Term(in.U64());
  parts.meta.cluster_time = in.I64();
  parts.state_bytes = in.U64();
  parts.checksum = in.U64();
  parts.meta.configuration = std::string(in.Bytes());
  const std::string_view header = bytes.substr(0, bytes.size() - in.rest().size());
  const uint32_t crc = in.U32();
  if (!in.ok() || crc != Crc32c(header)) return std::nullopt;
  parts.state = in.rest();
  return parts;
}

Blob EncodeSnapshotHeader(const Owner& owner, const raft::SnapshotMeta& meta, uint64_t state_bytes, uint64_t state_checksum) {
  std::string bytes;
  ByteWriter out(&bytes);
  out.Raw(kSnapshotMagic);
  out.U32(kFormatVersion);
  PutOwner(out, owner);
  out.U64(meta.index.value());
  out.U64(meta.term.value());
  out.I64(meta.cluster_time);
  out.U64(state_bytes);
  out.U64(state_checksum);
  out.Bytes(meta.configuration);
  out.U32(Crc32c(bytes));
  return Blob(bytes);
}

std::optional<OwnedSnapshot> ReadSnapshotFile(std::string_view bytes) {
  std::optional<SnapshotParts> parts = SplitSnapshotFile(bytes);
  if (!parts.has_value() || parts->state.size() != parts->state_bytes) return std::nullopt;
  raft::Snapshot snapshot{std::move(parts->meta), Blob(parts->state)};
  if (snapshot.state.checksum() != parts->checksum) return std::nullopt;
  return OwnedSnapshot{parts->owner, std::move(snapshot)};
}

std::optional<raft::Snapshot> ParseSnapshotFile(const Owner& owner, LogIndex index, std::string_view bytes) {
  std::optional<OwnedSnapshot> found = ReadSnapshotFile(bytes);
  if (!found.has_value() || found->owner != owner || found->snapshot.meta.index != index) return std::nullopt;
  return std::move(found->snapshot);
}

bool IsSnapshotFile(const Owner& owner, const raft::Snapshot& snapshot, std::string_view bytes) {
  const Blob header = EncodeSnapshotHeader(owner, snapshot.meta, snapshot.state.size(), snapshot.state.checksum());
  return bytes.size() == header.size() + snapshot.state.size() && bytes.starts_with(header.view()) &&
         snapshot.state.Has(0, bytes.substr(header.size()));
}

void AppendSnapshotFile(const Owner& owner, const raft::Snapshot& snapshot, std::vector<FileOp>* ops) {
  const FileId temporary{FileKind::kSnapshotTmp, snapshot.meta.index.value()};
  const Blob header = EncodeSnapshotHeader(owner, snapshot.meta, snapshot.state.size(), snapshot.state.checksum());
  ops->push_back(CreateFile(temporary));
  ops->push_back(WriteFile(temporary, 0, header));
  ops->push_back(WriteFile(temporary, header.size(), snapshot.state.Whole()));
  ops->push_back(SyncFile(temporary));
  ops->push_back(RenameFile(temporary, {FileKind::kSnapshot, snapshot.meta.index.value()}));
}

SnapshotWriter::SnapshotWriter(const Owner& owner, raft::Snapshot snapshot, uint64_t chunk_bytes)
    : snapshot_(std::move(snapshot)),
      header_(EncodeSnapshotHeader(owner, snapshot_.meta, snapshot_.state.size(), snapshot_.state.checksum())),
      file_{FileKind::kSnapshot, snapshot_.meta.index.value()},
      temporary_{FileKind::kSnapshotTmp, snapshot_.meta.index.value()},
      chunk_bytes_(chunk_bytes) {}

void SnapshotWriter::NextBatch(std::vector<FileOp>* ops) {
  BRAMAH_CHECK(state_ == State::kWriting);
  if (written_ < total()) {
    AppendChunk(ops);
    if (written_ < total()) return;
    ops->push_back(RenameFile(temporary_, file_));
    ops->push_back(SyncDirectory());
  }
  reading_ = std::min(total() - verified_, chunk_bytes_);
  ops->push_back(ReadBack(file_, verified_, reading_));
}

// The header goes with the first chunk of the state.
void SnapshotWriter::AppendChunk(std::vector<FileOp>* ops) {
  if (written_ == 0) {
    ops->push_back(CreateFile(temporary_, total()));
    ops->push_back(WriteFile(temporary_, 0, header_));
    written_ = header_.size();
  }
  for (const uint64_t end = written_ + chunk_bytes_; written_ < std::min(total(), end);) {
    Blob piece = snapshot_.state.PartOfPiece(written_ - header_.size(), chunk_bytes_);
    const uint64_t offset = written_;
    written_ += piece.size();
    ops->push_back(WriteFile(temporary_, offset, std::move(piece)));
  }
  ops->push_back(SyncFile(temporary_));
}

void SnapshotWriter::Completed(absl::Span<const Blob> reads) {
  if (reading_ == 0) return;
  if (reads.size() != 1 || reads[0].size() != reading_ || !Matches(reads[0].view())) {
    state_ = State::kDifferent;
    return;
  }
  verified_ += reading_;
  reading_ = 0;
  if (verified_ == total()) state_ = State::kVerified;
}

// Whether `read` is what was written from verified_ on.
bool SnapshotWriter::Matches(std::string_view read) const {
  uint64_t at = verified_;
  if (at < header_.size()) {
    const size_t part = std::min<size_t>(read.size(), header_.size() - at);
    if (read.substr(0, part) != header_.view().substr(at, part)) return false;
    read.remove_prefix(part);
    at += part;
  }
  return snapshot_.state.Has(at - header_.size(), read);
}

}  // namespace bramah::storage
