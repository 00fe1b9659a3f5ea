#include "core/storage/reader.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/storage/file_ops.h"
#include "core/storage/snapshot_file.h"

namespace bramah::storage {
namespace {

constexpr size_t kExtentsPerBatch = 128;

}  // namespace

void Reader::SetEvicted(LogIndex base, LogIndex upto) {
  base_ = base;
  evicted_ = upto;
}

absl::Span<const raft::Entry> Reader::Entries(ReplicaId peer, LogIndex first) {
  Run& run = runs_[peer];
  if (first < run.first || first >= run.first + run.entries.size()) run = {first, {}};
  return absl::MakeConstSpan(run.entries).subspan(first - run.first);
}

std::optional<Rope> Reader::TakeState(const StoredSnapshot& snapshot) {
  if (!load_.has_value() || load_->snapshot.meta.index != snapshot.meta.index) load_ = Load{snapshot};
  std::optional<Rope> state = load_->state;
  if (state.has_value()) load_.reset();
  return state;
}

bool Reader::Needs(const EntryIndex& index, uint64_t segment) const {
  return evicted_ > base_ && index.Find(base_.Next()).place.seq <= segment && segment <= index.Find(evicted_).place.seq;
}

bool Reader::NextBatch(const EntryIndex& index, LogIndex latest, std::vector<FileOp>* ops) {
  reading_.clear();
  for (const auto& [peer, run] : runs_) {
    if (!run.entries.empty() || run.first <= base_ || run.first > evicted_) continue;
    if (index.Find(run.first).place.seq <= damaged_segment_) continue;
    uint64_t bytes = 0;
    for (LogIndex next = run.first; next <= evicted_ && bytes < batch_bytes_ && reading_.size() < kExtentsPerBatch;) {
      Extent& extent = reading_.emplace_back(index.Find(next));
      extent.last = std::min(extent.last, evicted_);  // later entries may still be superseded
      ops->push_back(ReadFile(SegmentFile(extent.place.seq), extent.place.offset, extent.bytes));
      bytes += extent.bytes;
      next = extent.last.Next();
    }
    reading_for_ = peer;
    return true;
  }
  if (!load_.has_value() || load_->state.has_value() || load_->snapshot.meta.index != latest) return false;
  if (latest == damaged_snapshot_) return false;
  const uint64_t header_bytes = EncodeSnapshotHeader(Owner(), load_->snapshot.meta, 0, 0).size();
  const uint64_t bytes = std::min(load_->snapshot.state_bytes - load_->read.size(), batch_bytes_);
  ops->push_back(ReadFile({FileKind::kSnapshot, latest.value()}, header_bytes + load_->read.size(), bytes));
  load_->reading = true;
  return true;
}

std::optional<FileId> Reader::Completed(absl::Span<const Blob> reads) {
  BRAMAH_CHECK(reads.size() == std::max<size_t>(reading_.size(), 1));
  if (reading_.empty()) return CompletedState(reads[0]);
  Run run{reading_.front().first, {}};
  for (size_t i = 0; i < reads.size(); ++i) {
    if (!reading_[i].Parse(reads[i].view(), &run.entries)) return SegmentFile(damaged_segment_ = reading_[i].place.seq);
  }
  if (const auto wanted = runs_.find(reading_for_); wanted != runs_.end()) wanted->second = std::move(run);
  return std::nullopt;
}

std::optional<FileId> Reader::CompletedState(const Blob& read) {
  if (!load_.has_value() || !std::exchange(load_->reading, false)) return std::nullopt;
  if (!read.empty()) {
    load_->read.Add(read);
    if (load_->read.size() < load_->snapshot.state_bytes) return std::nullopt;
    load_->state = load_->read.Finish();
    if (load_->state->checksum() == load_->snapshot.checksum) return std::nullopt;
  }
  damaged_snapshot_ = load_->snapshot.meta.index;
  load_.reset();
  return FileId{FileKind::kSnapshot, damaged_snapshot_.value()};
}

}  // namespace bramah::storage
